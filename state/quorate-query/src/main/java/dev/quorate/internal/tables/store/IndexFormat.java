package dev.quorate.internal.tables.store;

import dev.quorate.tables.Column;
import java.io.IOException;
import org.apache.lucene.codecs.KnnVectorsFormat;
import org.apache.lucene.codecs.KnnVectorsReader;
import org.apache.lucene.codecs.KnnVectorsWriter;
import org.apache.lucene.codecs.lucene104.Lucene104Codec;
import org.apache.lucene.codecs.lucene99.Lucene99HnswVectorsFormat;
import org.apache.lucene.index.SegmentReadState;
import org.apache.lucene.index.SegmentWriteState;

/// Lucene's own format, with vectors of up to [Column#DIMENSIONS_MAX] dimensions instead of 1,024.
public final class IndexFormat extends Lucene104Codec {
    private static final KnnVectorsFormat HNSW = new Lucene99HnswVectorsFormat();

    /// It has the name of Lucene's format, which therefore reads the files.
    private static final KnnVectorsFormat LONG_VECTORS =
            new KnnVectorsFormat(HNSW.getName()) {
                @Override
                public KnnVectorsWriter fieldsWriter(SegmentWriteState state) throws IOException {
                    return HNSW.fieldsWriter(state);
                }

                @Override
                public KnnVectorsReader fieldsReader(SegmentReadState state) throws IOException {
                    return HNSW.fieldsReader(state);
                }

                @Override
                public int getMaxDimensions(String field) {
                    return Column.DIMENSIONS_MAX;
                }
            };

    @Override
    public KnnVectorsFormat getKnnVectorsFormatForField(String field) {
        return LONG_VECTORS;
    }
}
