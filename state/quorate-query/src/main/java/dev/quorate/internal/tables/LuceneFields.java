package dev.quorate.internal.tables;

import dev.quorate.tables.Column;
import dev.quorate.tables.Table;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.DelegatingAnalyzerWrapper;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.standard.StandardAnalyzer;
import org.apache.lucene.document.Document;
import org.apache.lucene.document.DoubleRange;
import org.apache.lucene.document.Field;
import org.apache.lucene.document.KnnFloatVectorField;
import org.apache.lucene.document.TextField;
import org.apache.lucene.index.VectorSimilarityFunction;
import org.apache.lucene.search.Query;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;

/// How columns are indexed for searches.
public final class LuceneFields {
    private static final Analyzer STANDARD = new StandardAnalyzer();
    private static final Analyzer ENGLISH = new EnglishAnalyzer();
    private static final Analyzer FOLDING = new FoldingAnalyzer();

    /// A shape with more parts gets one box for all.
    private static final int BOXES_MAX = 16;

    /// The analyzer for an `IndexWriter`; it chooses by the name of the field.
    public static final Analyzer ANALYZER =
            new DelegatingAnalyzerWrapper(Analyzer.PER_FIELD_REUSE_STRATEGY) {
                @Override
                protected Analyzer getWrappedAnalyzer(String field) {
                    return field.endsWith(" " + Column.Search.ENGLISH)
                            ? ENGLISH
                            : field.endsWith(" " + Column.Search.FOLDED) ? FOLDING : STANDARD;
                }
            };

    private LuceneFields() {}

    /// The field of a column. It includes the type, since Lucene fixes the kind of a field.
    public static String name(Table table, Column column) {
        return table.name()
                + " "
                + column.name()
                + " "
                + column.type()
                + " "
                + column.size()
                + " "
                + column.search();
    }

    /// Adds the terms, vector or bounding boxes of a value; nothing for other columns.
    public static void addSearchable(Document document, String field, Column column, Object value) {
        switch (column.search()) {
            case NONE -> {}
            case WORDS, ENGLISH, FOLDED ->
                    document.add(new TextField(field, (String) value, Field.Store.NO));
            case EUCLIDEAN ->
                    document.add(
                            new KnnFloatVectorField(
                                    field, (float[]) value, VectorSimilarityFunction.EUCLIDEAN));
            case COSINE ->
                    document.add(
                            new KnnFloatVectorField(
                                    field, (float[]) value, VectorSimilarityFunction.COSINE));
            case DOT_PRODUCT ->
                    document.add(
                            new KnnFloatVectorField(
                                    field,
                                    (float[]) value,
                                    VectorSimilarityFunction.MAXIMUM_INNER_PRODUCT));
            case BOXES ->
                    boxesOf((Geometry) value)
                            .forEach(box ->
                                    document.add(new DoubleRange(field, lower(box), upper(box))));
        }
    }

    /// The bounding boxes of the parts of a shape.
    public static List<Envelope> boxesOf(Geometry shape) {
        return shape.getNumGeometries() > BOXES_MAX
                ? List.of(shape.getEnvelopeInternal())
                : IntStream.range(0, shape.getNumGeometries())
                        .mapToObj(i -> shape.getGeometryN(i).getEnvelopeInternal())
                        .filter(box -> !box.isNull())
                        .toList();
    }

    /// Finds the shapes with a box that touches this one.
    public static Query touching(String field, Envelope box) {
        return DoubleRange.newIntersectsQuery(field, lower(box), upper(box));
    }

    /// Lucene orders the negative zero before the other one.
    private static double[] lower(Envelope box) {
        return new double[] {box.getMinX() + 0.0, box.getMinY() + 0.0};
    }

    private static double[] upper(Envelope box) {
        return new double[] {box.getMaxX() + 0.0, box.getMaxY() + 0.0};
    }
}
