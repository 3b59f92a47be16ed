package dev.quorate.internal.tables;

import dev.quorate.internal.types.Hash64;
import dev.quorate.tables.Column;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;

/// Identifies how each kind of text becomes terms, so that an index is rebuilt when that changes
/// (rule X15). Lucene and the JDK count by the terms of a sample, because most of their releases
/// change none. Quorate's own analyzer also counts by its class file.
public final class TermFormat {
    /// The kinds of text.
    public static final List<Column.Search> TEXTS =
            List.of(Column.Search.WORDS, Column.Search.ENGLISH, Column.Search.FOLDED);

    /// Stop words, the suffixes of the Porter stemmer, and characters that may join words.
    private static final String WORDS =
            """
            a an and are as at be but by for from has have he i if in into is it its no not of on or
            she such that the their then there these they this to was we were which will with you
            caresses ponies cats agreed plastered motoring conflated hopping filing happy skies
            relational conditional valency digitizer conformably radically differently analogously
            organization operator feudalism decisiveness hopefulness formality sensitivity
            sensibility triplicate formative formalize electricity goodness allowance inference
            airliner gyroscopic adjustable defensible irritant replacement dependent adoption
            communism activate homologous effective probate controlling biology generously
            John's l\u2019\u00e9t\u00e9 e\u0301 john.doe@corp.example U.S.A. wi-fi snake_case 3.14 1,000 10:30
            \u6771\u4eac\u90fd15 \u30ab\u30fc\u30c9 \uc544\uc774\ud3f0 \u0e44\u0e17\u0e22 \ud83d\udc4d\ud83c\udffd
            """;

    /// The sample has each character below this one, and some of the others.
    private static final int DENSE_END = 0x2200;

    private static final int SPARSE_STEP = 61;
    private static final int SPARSE_END = 0x32000;

    private static final Map<Column.Search, Long> KNOWN = new ConcurrentHashMap<>();

    private TermFormat() {}

    /// The identity for a column's kind of search; 0 unless that is a text.
    public static long of(Column.Search kind) {
        return TEXTS.contains(kind) ? KNOWN.computeIfAbsent(kind, TermFormat::compute) : 0;
    }

    private static long compute(Column.Search kind) {
        long terms = ofSample(LuceneFields.ANALYZER, " " + kind);
        if (kind != Column.Search.FOLDED) {
            return terms;
        }
        try (InputStream code = TermFormat.class.getResourceAsStream("FoldingAnalyzer.class")) {
            return code == null
                    ? terms
                    : Hash64.of(terms, Hash64.of(Bytes.wrap(code.readAllBytes())));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /// The hash of the sample's terms and their positions.
    static long ofSample(Analyzer analyzer, String field) {
        StringBuilder sample = new StringBuilder(WORDS).repeat('x', 300);
        for (int one = 0; one < SPARSE_END; one += one < DENSE_END ? 1 : SPARSE_STEP) {
            if (Character.getType(one) != Character.SURROGATE) {
                sample.append(" a").appendCodePoint(one).append('b');
            }
        }
        long hash = 0;
        try (TokenStream tokens = analyzer.tokenStream(field, sample.toString())) {
            CharTermAttribute term = tokens.addAttribute(CharTermAttribute.class);
            PositionIncrementAttribute step = tokens.addAttribute(PositionIncrementAttribute.class);
            tokens.reset();
            while (tokens.incrementToken()) {
                hash = Hash64.of(hash, term.toString().hashCode());
                hash = Hash64.of(hash, step.getPositionIncrement());
            }
            tokens.end();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return hash;
    }
}
