package dev.quorate.tables.search;

import dev.quorate.internal.node.PlanOptions;
import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.node.Queries;
import dev.quorate.tables.Column;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Expr;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;

/// Searches a text column by BM25. A first round counts statistics, and a second one scores on the
/// same views, so the scores are those of one fresh index of all rows. For what users type, see
/// [SearchBox]. Immutable.
public final class Text {
    private static final int WORDS_MAX = 1_000;

    /// Its scores are negated, so that the best hit has the lowest one.
    static final SearchOperation<Indexed> SCORE =
            SearchOperation.indexed("quorate.text.score", TextScorer::score);

    private final Selection selection;

    private Text(Selection selection) {
        this.selection = selection;
    }

    /// Searches this column.
    public static Text of(Table table, String column) {
        return new Text(
                Selection.of(
                        table,
                        column,
                        Column.Search.WORDS,
                        Column.Search.ENGLISH,
                        Column.Search.FOLDED));
    }

    /// Returns only rows for which a condition holds. The statistics count only these rows, so a
    /// search reads all that its indexes cannot exclude.
    public Text where(Expr condition) {
        return new Text(selection.where(condition));
    }

    /// Returns these columns, besides the key.
    public Text fetch(String... columns) {
        return new Text(selection.fetch(columns));
    }

    /// The best rows with any word of a text; among equal scores the lowest key first.
    ///
    /// The text may have 1,000 words.
    public List<Hit> search(Queries queries, String text, int count) {
        Selection.requireCount(count);
        Map<Bytes, Integer> words = analyze(text);
        InvalidInput.requireRange("different words", words.size(), 0, WORDS_MAX);
        List<Bytes> terms = List.copyOf(words.keySet());
        SearchRequest statistics = selection.request(count, new BytesWriter().list(terms).finish());
        List<Hit> negated =
                SCORE.ask(
                        queries.with(PlanOptions.prefetching(TextStatistics.COUNT, statistics)),
                        "quorate.text",
                        job -> {
                            List<Long> counts = job.gather(TextStatistics.COUNT, statistics);
                            BytesWriter out =
                                    new BytesWriter().i64(counts.get(0)).i64(counts.get(1));
                            for (int i = 0; i < terms.size(); i++) {
                                if (counts.get(2 + i) > 0) {
                                    out.bytes(terms.get(i))
                                            .i64(counts.get(2 + i))
                                            .i32(words.getOrDefault(terms.get(i), 1));
                                }
                            }
                            return selection.request(count, out.finish());
                        });
        return statistics.received(negated).stream()
                .map(hit -> new Hit(hit.row(), -hit.score()))
                .toList();
    }

    /// The terms of a text, and how often each occurs.
    private Map<Bytes, Integer> analyze(String text) {
        Map<Bytes, Integer> words = new LinkedHashMap<>();
        try (TokenStream tokens =
                LuceneFields.ANALYZER.tokenStream(
                        LuceneFields.name(selection.table(), selection.column()), text)) {
            CharTermAttribute term = tokens.addAttribute(CharTermAttribute.class);
            tokens.reset();
            while (tokens.incrementToken()) {
                words.merge(Bytes.utf8(term.toString()), 1, Integer::sum);
            }
            tokens.end();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return words;
    }
}
