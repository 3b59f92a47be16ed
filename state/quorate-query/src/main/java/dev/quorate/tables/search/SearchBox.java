package dev.quorate.tables.search;

import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.internal.tables.PageToken;
import dev.quorate.node.Queries;
import dev.quorate.query.Gathered;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Page;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Expr;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Searches for what a user has typed. A hit has all words, in any of the columns. Words in
/// quotation marks are a phrase, and the last word may be incomplete. Immutable.
///
/// ```java
/// SearchBox.Result found = SearchBox.of(ITEMS.table(), "name", 3).and("description", 1)
///         .where(column("shop").eq(shop))
///         .search(node.queries(), typed, 20, token);
/// ```
///
/// Any text is valid. Only its first 2,000 characters and 32 words count, and one without a word
/// finds nothing.
public final class SearchBox {
    /// Matches are counted up to this number.
    public static final int TOTAL_MAX = 10_000;

    private static final int COLUMNS_MAX = 16;
    private static final double WEIGHT_MAX = 1_000;

    /// One page of a search.
    ///
    /// @param page the best hits first, and among equal scores the lowest key
    /// @param total of all pages when the first one was read; [#TOTAL_MAX] for that many or more
    public record Result(Page<Hit> page, int total) {}

    /// What the token of a page has.
    private record Continuation(BoxStatistics statistics, int total, BoxSearch.Position last) {}

    private final Selection selection;
    private final List<BoxSearch.Weighted> columns;

    private SearchBox(Selection selection, List<BoxSearch.Weighted> columns) {
        this.selection = selection;
        this.columns = columns;
    }

    /// Searches a [Column#foldedText]. The other kinds of text drop or change words, so that their
    /// beginnings would find nothing.
    ///
    /// @param weight multiplies its scores
    public static SearchBox of(Table table, String column, double weight) {
        return new SearchBox(
                Selection.of(table, column, Column.Search.FOLDED),
                List.of(weighted(column, weight)));
    }

    private static BoxSearch.Weighted weighted(String column, double weight) {
        InvalidInput.requireRange("weight of " + column, weight, 1 / WEIGHT_MAX, WEIGHT_MAX);
        return new BoxSearch.Weighted(column, (float) weight);
    }

    /// Also searches another [Column#foldedText].
    public SearchBox and(String column, double weight) {
        InvalidInput.requireRange("columns of a search", columns.size() + 1, 1, COLUMNS_MAX);
        var _ = Selection.of(selection.table(), column, Column.Search.FOLDED);
        if (names().contains(column)) {
            throw new InvalidInput(
                    InvalidInput.Problem.INVALID_NAME, column, "it is searched already");
        }
        return new SearchBox(
                selection,
                Stream.concat(columns.stream(), Stream.of(weighted(column, weight))).toList());
    }

    /// Finds only rows for which a condition holds. Without an index for it, a search reads each
    /// row that has the words, until it has counted [#TOTAL_MAX] matches. Scores and tokens depend
    /// on no row that fails the condition.
    public SearchBox where(Expr condition) {
        return new SearchBox(selection.where(condition), columns);
    }

    /// Returns these columns, besides the key.
    public SearchBox fetch(String... names) {
        return new SearchBox(selection.fetch(names), columns);
    }

    /// Finds one page. No hit is repeated or skipped, unless its own text changes between two
    /// pages.
    ///
    /// @param typed null counts as empty
    /// @param count at most 5,000
    /// @param token [Page#next] of the page before; null or empty for the first one
    /// @throws InvalidInput if the token is damaged, or of another search
    public Result search(
            Queries queries, @Nullable String typed, int count, @Nullable String token) {
        PageToken.requireSize(count);
        TypedText text =
                TypedText.parse(
                        LuceneFields.name(selection.table(), selection.column()),
                        Objects.requireNonNullElse(typed, ""));
        Continuation before = token == null || token.isEmpty() ? null : decode(token, text);
        if (text.phrases().isEmpty()) {
            return new Result(new Page<>(List.of(), ""), 0);
        }
        SearchRequest request = selection.request(count + 1, Bytes.EMPTY, names());
        BoxSearch search =
                new BoxSearch(
                        request,
                        columns,
                        text,
                        before == null
                                ? BoxStatistics.neutral(columns.size(), text.terms().size())
                                : before.statistics(),
                        before == null ? null : before.last(),
                        new AtomicInteger());
        BoxSearch.Scored page =
                before == null ? firstPage(queries, search) : withGivenStatistics(queries, search);
        BoxStatistics statistics = page.statistics();
        BoxSearch.Found found = page.found();
        int total = before == null ? Math.min(TOTAL_MAX, found.total()) : before.total();
        List<Hit> hits =
                request.received(found.hits()).stream()
                        .limit(count)
                        .map(hit -> new Hit(hit.row(), -hit.score()))
                        .toList();
        if (found.hits().size() <= count) {
            return new Result(new Page<>(hits, ""), total);
        }
        BytesWriter position = statistics.writeTo(new BytesWriter()).i32(total);
        new BoxSearch.Position((float) hits.getLast().score(), hits.getLast().key())
                .writeTo(position);
        return new Result(
                new Page<>(hits, PageToken.encode(identityOf(text), position.finish())), total);
    }

    private BoxSearch.Scored firstPage(Queries queries, BoxSearch search) {
        return queries.gatherPartial(BoxSearch.FIRST_PAGE, search)
                        instanceof Gathered.Complete<BoxSearch.Scored> read
                ? read.value()
                : withGivenStatistics(queries, search.with(count(queries, search.text())));
    }

    private static BoxSearch.Scored withGivenStatistics(Queries queries, BoxSearch search) {
        return new BoxSearch.Scored(
                search.statistics(), gather(queries, BoxSearch.BOUNDED, search));
    }

    private static <Q, P> P gather(
            Queries queries, BoundedOperation<?, Q, P> operation, Q request) {
        return queries.gatherPartial(operation, request) instanceof Gathered.Complete<P> read
                ? read.value()
                : queries.gather(operation.general(), request);
    }

    private List<String> names() {
        return columns.stream().map(BoxSearch.Weighted::column).toList();
    }

    private BoxStatistics count(Queries queries, TypedText text) {
        Bytes terms = new BytesWriter().list(text.terms()).finish();
        return BoxStatistics.of(
                gather(
                        queries,
                        TextStatistics.BOUNDED,
                        names().stream()
                                .map(name ->
                                        Selection.of(
                                                        selection.table(),
                                                        name,
                                                        selection.column().search())
                                                .where(selection.filter())
                                                .request(1, terms, names()))
                                .toList()));
    }

    private Continuation decode(String token, TypedText text) {
        return PageToken.decode(
                identityOf(text),
                token,
                in ->
                        new Continuation(
                                BoxStatistics.read(in, columns.size(), text.terms().size()),
                                Math.clamp(in.i32(), 0, TOTAL_MAX),
                                BoxSearch.Position.read(in)));
    }

    private Bytes identityOf(TypedText text) {
        BytesWriter out = new BytesWriter().text(selection.table().name());
        columns.forEach(one -> out.text(one.column()).i32(Float.floatToIntBits(one.weight())));
        return text.writeTo(out).bytes(selection.filter().identity()).finish();
    }
}
