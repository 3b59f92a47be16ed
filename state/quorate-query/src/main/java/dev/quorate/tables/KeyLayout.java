package dev.quorate.tables;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.locationtech.jts.geom.Point;

/// The rule by which the values of a row determine the `{tag}` of its key. Its text is the
/// [Table#placement]; `docs/formats/query.md` has the forms.
public sealed interface KeyLayout {
    /// Any key.
    record Free() implements KeyLayout {}

    /// The tag is the value of a column.
    record ByColumn(String column) implements KeyLayout {}

    /// The tag is the window of the column `time`, and the column `series`.
    record Windows(long millis) implements KeyLayout {
        /// The tag of a series in the window with this number.
        public String tag(String series, long window) {
            return "{" + window + "/" + series + "}";
        }
    }

    /// The tag is the tile of the coordinates in some columns.
    record Tiles(List<String> columns, List<Long> lengths) implements KeyLayout {
        /// The tag of the tile with these numbers.
        public String tag(String table, long[] tile) {
            return Arrays.stream(tile)
                    .mapToObj(Long::toString)
                    .collect(Collectors.joining(",", "{", " " + table + "}"));
        }

        /// The numbers of the tile that has a cell.
        public long[] tileOf(long[] at) {
            return IntStream.range(0, at.length)
                    .mapToLong(i -> Math.floorDiv(at[i], lengths.get(i)))
                    .toArray();
        }
    }

    /// The tag is the grid cell of the point in a column.
    record Grid(String column, double degrees) implements KeyLayout {
        /// The number of the cell with a longitude or latitude.
        public long cell(double coordinate) {
            return (long) Math.floor(coordinate / degrees);
        }

        /// The tag of the cell with these numbers.
        public String tag(long x, long y) {
            return "{" + x + "," + y + "}";
        }

        /// The tag of the cell with a point.
        public String tag(Point at) {
            return tag(cell(at.getX()), cell(at.getY()));
        }
    }

    /// Reads what [#text] wrote. Names of columns have no spaces.
    static KeyLayout parse(String text) {
        if (text.indexOf(' ') < 0) {
            return text.isEmpty() ? new Free() : new ByColumn(text);
        }
        List<String> words = List.of(text.split(" ", -1));
        int pairs = (words.size() - 1) / 2;
        return switch (words.getFirst()) {
            case "windows" -> new Windows(Long.parseLong(words.get(1)));
            case "grid" -> new Grid(words.get(1), Double.parseDouble(words.getLast()));
            case "tiles" ->
                    new Tiles(
                            IntStream.range(0, pairs).mapToObj(i -> words.get(2 * i + 1)).toList(),
                            IntStream.range(0, pairs)
                                    .mapToObj(i -> Long.valueOf(words.get(2 * i + 2)))
                                    .toList());
            default ->
                    throw new InvalidInput(
                            InvalidInput.Problem.INVALID_NAME,
                            text,
                            "there is no such placement; use placedBy");
        };
    }

    /// The form in a declaration.
    default String text() {
        return switch (this) {
            case Free _ -> "";
            case ByColumn(String column) -> column;
            case Windows(long millis) -> "windows " + millis + " ms";
            case Grid(String column, double degrees) -> "grid " + column + " " + degrees;
            case Tiles(List<String> columns, List<Long> lengths) ->
                    IntStream.range(0, columns.size())
                            .mapToObj(i -> columns.get(i) + " " + lengths.get(i))
                            .collect(Collectors.joining(" ", "tiles ", ""));
        };
    }

    /// Checks that the key of a row follows the rule.
    ///
    /// @throws InvalidInput if it does not
    default void check(String table, Row row) {
        switch (this) {
            case Free _ -> {}
            case ByColumn(String column) -> {
                String tag = String.valueOf(row.get(column));
                if (!Table.vshardOf(row.key()).equals(Table.vshardOf(tag))
                        || !(row.key().equals(tag) || row.key().startsWith("{" + tag + "}"))) {
                    throw new InvalidInput(
                            InvalidInput.Problem.INVALID_NAME,
                            column,
                            "the key must be \"%s\", or begin with {%s}".formatted(tag, tag));
                }
            }
            case Windows windows ->
                    requireTag(
                            row,
                            windows.tag(
                                    String.valueOf(row.get("series")),
                                    Math.floorDiv(row.getLong("time"), windows.millis())),
                            "TimeSeries.point");
            case Tiles tiles ->
                    requireTag(
                            row,
                            tiles.tag(
                                    table,
                                    tiles.tileOf(
                                            tiles.columns().stream()
                                                    .mapToLong(row::getLong)
                                                    .toArray())),
                            "TiledArray.cell");
            case Grid grid -> {
                if (row.get(grid.column()) != null) {
                    requireTag(row, grid.tag(row.get(grid.column(), Point.class)), "Spatial.key");
                }
            }
        }
    }

    private static void requireTag(Row row, String tag, String factory) {
        if (!row.key().startsWith(tag)) {
            throw new InvalidInput(
                    InvalidInput.Problem.INVALID_NAME,
                    Column.KEY,
                    "the key must begin with " + tag + "; use " + factory);
        }
    }
}
