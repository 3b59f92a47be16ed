package dev.quorate.tables.search;

import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.node.Queries;
import dev.quorate.query.Budget;
import dev.quorate.tables.Column;
import dev.quorate.tables.Indexed;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.KeyLayout;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Shapes;
import dev.quorate.tables.Table;
import dev.quorate.tables.Values;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.PlacementCheck;
import dev.quorate.tables.relation.Relation;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.lucene.index.LeafReaderContext;
import org.apache.lucene.search.BooleanClause;
import org.apache.lucene.search.BooleanQuery;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.IndexSearcher;
import org.apache.lucene.search.ScoreMode;
import org.apache.lucene.search.Scorer;
import org.apache.lucene.search.Weight;
import org.apache.lucene.util.FixedBitSet;
import org.locationtech.jts.geom.Envelope;
import org.locationtech.jts.geom.Geometry;
import org.locationtech.jts.geom.Point;

/// Searches a column of [Shapes]: Lucene finds bounding boxes, and JTS decides. Hits are ordered by
/// their distance in metres, which is 0 unless a point is given, and then by key. Immutable.
///
/// All hits of a search must fit in the query's memory.
public final class Spatial {
    private static final double FIRST_RADIUS_METRES = 1_000;
    private static final int RADIUS_GROWTH = 4;
    private static final int CELLS_MAX = 4_096;
    private static final List<Test> TESTS = List.of(Test.values());

    static final SearchOperation<Indexed> FIND =
            SearchOperation.indexed("quorate.spatial", Spatial::find);

    private enum Test {
        INTERSECTS,
        CONTAINS,
        WITHIN,
        DISTANCE,
        NEAREST
    }

    private final Selection selection;
    private final double cellDegrees;

    private Spatial(Selection selection, double cellDegrees) {
        this.selection = selection;
        this.cellDegrees = cellDegrees;
    }

    /// Searches this column.
    public static Spatial of(Table table, String column) {
        return new Spatial(Selection.of(table, column, Column.Search.BOXES), 0);
    }

    /// Searches only the rows for which a condition holds.
    public Spatial where(Expr condition) {
        return new Spatial(selection.where(condition), cellDegrees);
    }

    /// Returns these columns, besides the key.
    public Spatial fetch(String... columns) {
        return new Spatial(selection.fetch(columns), cellDegrees);
    }

    /// Asks only the vShards of the grid cells that a search touches. That needs a table that is
    /// written as [#table], with keys from [#key]; for any other one, all vShards are asked.
    public Spatial onGrid(double degrees) {
        InvalidInput.requireRange("degrees", degrees, 0.001, 90);
        return new Spatial(selection, degrees);
    }

    /// The key of a point on the grid.
    public String key(Point at, String id) {
        return grid().tag(at) + id;
    }

    /// The table with the grid as its placement, to write points.
    public Table table() {
        return selection.table().withLayout(grid());
    }

    private KeyLayout.Grid grid() {
        InvalidInput.requireRange("degrees of the grid", cellDegrees, 0.001, 90);
        return new KeyLayout.Grid(selection.column().name(), cellDegrees);
    }

    /// The rows that share a point with a shape.
    public List<Hit> intersecting(Queries queries, Geometry shape) {
        return ask(queries, Test.INTERSECTS, shape, 0, Integer.MAX_VALUE);
    }

    /// The rows that contain a shape; a boundary alone does not count.
    public List<Hit> containing(Queries queries, Geometry shape) {
        return ask(queries, Test.CONTAINS, shape, 0, Integer.MAX_VALUE);
    }

    /// The rows that a shape contains.
    public List<Hit> inside(Queries queries, Geometry shape) {
        return ask(queries, Test.WITHIN, shape, 0, Integer.MAX_VALUE);
    }

    /// The rows within a distance of a point.
    public List<Hit> withinDistance(Queries queries, Point centre, double metres) {
        InvalidInput.requireRange("metres", metres, 0, Double.MAX_VALUE);
        return ask(queries, Test.DISTANCE, centre, metres, Integer.MAX_VALUE);
    }

    /// The nearest rows to a point.
    public List<Hit> nearest(Queries queries, Point centre, int count) {
        return ask(
                queries,
                Test.NEAREST,
                centre,
                Sphere.HALF_CIRCUMFERENCE_METRES,
                Selection.requireCount(count));
    }

    private List<Hit> ask(Queries queries, Test test, Geometry given, double metres, int count) {
        Geometry shape = Shapes.normalize("the searched shape", given);
        Bytes parameters =
                Values.write(new BytesWriter().choice(TESTS, test), shape)
                        .i64(Double.doubleToLongBits(metres))
                        .finish();
        VShardSet cells = vshardsOf(boxes(test, shape, metres));
        boolean skips =
                !cells.equals(VShardSet.ALL) && PlacementCheck.holds(queries, table(), cells);
        return FIND.ask(
                skips ? Relation.narrow(queries, cells) : queries,
                selection.request(count, parameters));
    }

    private static List<Envelope> boxes(Test test, Geometry shape, double metres) {
        return test == Test.DISTANCE || test == Test.NEAREST
                ? Sphere.around((Point) shape, metres)
                : GlobeShape.boxesOf(shape);
    }

    private VShardSet vshardsOf(List<Envelope> boxes) {
        if (cellDegrees == 0
                || boxes.stream()
                                .mapToDouble(box ->
                                        (2 + box.getWidth() / cellDegrees)
                                                * (2 + box.getHeight() / cellDegrees))
                                .sum()
                        > CELLS_MAX) {
            return VShardSet.ALL;
        }
        KeyLayout.Grid grid = grid();
        List<VShardId> vshards = new ArrayList<>();
        for (Envelope box : boxes) {
            for (long x = grid.cell(box.getMinX()); x <= grid.cell(box.getMaxX()); x++) {
                for (long y = grid.cell(box.getMinY()); y <= grid.cell(box.getMaxY()); y++) {
                    vshards.add(Table.vshardOf(grid.tag(x, y)));
                }
            }
        }
        return VShardSet.of(vshards);
    }

    private static void find(
            Indexed view, VShardSet mask, SearchRequest request, BestHits hits, Budget budget)
            throws IOException {
        BytesReader in = new BytesReader(request.parameters());
        Test test = in.choice(TESTS);
        Geometry shape = (Geometry) Objects.requireNonNull(Values.read(in));
        double metresMax = Double.longBitsToDouble(in.i64());
        GlobeShape prepared = new GlobeShape(shape);
        for (double radius = test == Test.NEAREST ? FIRST_RADIUS_METRES : metresMax;
                ;
                radius *= RADIUS_GROWTH) {
            double metres = radius;
            visit(
                    view,
                    mask,
                    request,
                    boxes(test, shape, metres),
                    budget,
                    row -> {
                        Geometry other =
                                (Geometry) Objects.requireNonNull(row.get(request.position()));
                        double distance =
                                test == Test.DISTANCE || test == Test.NEAREST
                                        ? Sphere.distance((Point) shape, other)
                                        : 0;
                        boolean matches =
                                switch (test) {
                                    case INTERSECTS -> prepared.intersects(other);
                                    case CONTAINS -> prepared.isWithin(other);
                                    case WITHIN -> prepared.contains(other);
                                    case DISTANCE, NEAREST -> distance <= metres;
                                };
                        if (matches) {
                            hits.offer(row, distance);
                        }
                    });
            if (hits.isFull() || metres >= metresMax) {
                return;
            }
            hits.clear();
        }
    }

    /// Visits the rows whose boxes touch any of these.
    private static void visit(
            Indexed view,
            VShardSet mask,
            SearchRequest request,
            List<Envelope> boxes,
            Budget budget,
            Consumer<RowValues> visitor)
            throws IOException {
        BooleanQuery.Builder any = new BooleanQuery.Builder();
        boxes.forEach(box ->
                any.add(LuceneFields.touching(request.field(), box), BooleanClause.Occur.SHOULD));
        IndexSearcher searcher = new IndexSearcher(view.reader());
        searcher.setQueryCache(null);
        Weight weight =
                searcher.createWeight(
                        searcher.rewrite(any.build()), ScoreMode.COMPLETE_NO_SCORES, 1);
        Predicate<RowValues> filter = request.filter().test(request.table().columns());
        for (LeafReaderContext segment : view.reader().leaves()) {
            Scorer matches = weight.scorer(segment);
            if (matches != null) {
                FixedBitSet documents = view.documents(segment, request.table(), mask);
                Indexed.Documents row = view.rows(segment, request.table());
                for (DocIdSetIterator next = matches.iterator();
                        next.nextDoc() != DocIdSetIterator.NO_MORE_DOCS; ) {
                    budget.check();
                    row.moveTo(next.docID());
                    if (documents.get(next.docID()) && filter.test(row)) {
                        visitor.accept(row);
                    }
                }
            }
        }
    }
}
