package dev.quorate.tables;

import dev.quorate.query.Formats;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.locationtech.jts.geom.Geometry;

/// A column of a table or a result.
///
/// @param size the scale of a decimal, the dimensions of a vector, or 1 for a list of strings
public record Column(String name, ValueType type, int size, Search search) {
    /// The name of the first column of every table, which has its keys.
    public static final String KEY = "_key";

    /// The name of the second column of a table of elements, which has their keys in the
    /// collection.
    public static final String ELEMENT = "_element";

    /// Most dimensions of a vector.
    public static final int DIMENSIONS_MAX = 16_384;

    /// Longest key, and longest value of a [#string] column, in bytes of UTF-8.
    public static final int STRING_BYTES_MAX = 32_000;

    /// Most elements of a list.
    public static final int LIST_ELEMENTS_MAX = 2_048;

    /// Lucene adds squares as floats.
    private static final double COMPONENT_MAX = 1e16;

    private static final List<Search> SEARCHES = List.of(Search.values());

    /// How a column is searched. The order is part of the formats: append only.
    public enum Search {
        /// By scans only.
        NONE,
        /// Text, by Unicode's word boundaries, in lower case.
        WORDS,
        /// English text, with stemming and without stop words.
        ENGLISH,
        /// Vectors, by the length of their difference.
        EUCLIDEAN,
        /// Vectors, by 1 minus the cosine of their angle.
        COSINE,
        /// Vectors, by their negated dot product.
        DOT_PRODUCT,
        /// Shapes, by their bounding boxes.
        BOXES,

        /// Text in any language, without regard to case, accents and Unicode forms.
        FOLDED
    }

    public Column {
        boolean fits =
                switch (search) {
                    case NONE -> true;
                    case WORDS, ENGLISH, FOLDED -> type == ValueType.STRING;
                    case EUCLIDEAN, COSINE, DOT_PRODUCT -> type == ValueType.VECTOR;
                    case BOXES -> type == ValueType.SHAPE;
                };
        if (!fits) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_TYPE,
                    name,
                    "a column of type " + type + " cannot be searched by " + search);
        }
    }

    /// A column without a size or a search.
    public static Column of(String name, ValueType type) {
        return new Column(name, type, 0, Search.NONE);
    }

    /// 64-bit integers; also for dates and times.
    public static Column integer(String name) {
        return of(name, ValueType.LONG);
    }

    /// Finite floating-point numbers.
    public static Column real(String name) {
        return of(name, ValueType.DOUBLE);
    }

    /// Exact numbers of up to 18 digits, of which `scale` follow the point.
    public static Column decimal(String name, int scale) {
        InvalidInput.requireRange("scale of " + name, scale, 0, 18);
        return new Column(name, ValueType.DECIMAL, scale, Search.NONE);
    }

    /// Short strings, for filters, groups, joins and orders.
    public static Column string(String name) {
        return of(name, ValueType.STRING);
    }

    /// Strings of any length, also for searches by words.
    public static Column text(String name) {
        return new Column(name, ValueType.STRING, 0, Search.WORDS);
    }

    /// Like [#text], with stemming and without stop words.
    public static Column englishText(String name) {
        return new Column(name, ValueType.STRING, 0, Search.ENGLISH);
    }

    /// Text for a [dev.quorate.tables.search.SearchBox]; only in tables of entities. Searches
    /// ignore case, accents and Unicode forms, divide words at all punctuation, and find any part
    /// of a Chinese, Japanese, Korean or Thai text.
    public static Column foldedText(String name) {
        return new Column(name, ValueType.STRING, 0, Search.FOLDED);
    }

    /// A list or set of short strings, such as tags; only in tables of entities.
    public static Column strings(String name) {
        return new Column(name, ValueType.LIST, 1, Search.NONE);
    }

    /// A list or set of integers; only in tables of entities.
    public static Column integers(String name) {
        return new Column(name, ValueType.LIST, 0, Search.NONE);
    }

    /// The column of a list's elements; otherwise this one.
    public Column element() {
        return type != ValueType.LIST ? this : size == 1 ? string(name) : integer(name);
    }

    /// Whether only a table of entities can have it.
    public boolean needsEntities() {
        return type == ValueType.LIST || search == Search.FOLDED;
    }

    /// Vectors of one length.
    ///
    /// @param metric `EUCLIDEAN`, `COSINE` or `DOT_PRODUCT`
    public static Column vector(String name, int dimensions, Search metric) {
        InvalidInput.requireRange("dimensions of " + name, dimensions, 1, DIMENSIONS_MAX);
        return new Column(name, ValueType.VECTOR, dimensions, metric);
    }

    /// Points, lines and polygons; see [Shapes].
    public static Column shape(String name) {
        return new Column(name, ValueType.SHAPE, 0, Search.BOXES);
    }

    /// The position of the one column with a name.
    public static int indexOf(List<Column> columns, String name) {
        int found = -1;
        for (int i = 0; i < columns.size(); i++) {
            if (columns.get(i).name.equals(name)) {
                if (found >= 0) {
                    throw new InvalidInput(
                            InvalidInput.Problem.UNKNOWN_COLUMN,
                            name,
                            "several columns have this name; rename one side with as() or"
                                    + " select()");
                }
                found = i;
            }
        }
        if (found < 0) {
            throw new InvalidInput(
                    InvalidInput.Problem.UNKNOWN_COLUMN,
                    name,
                    "there is no such column among " + columns.stream().map(Column::name).toList());
        }
        return found;
    }

    /// The same column under another name.
    public Column named(String other) {
        return new Column(other, type, size, search);
    }

    /// Converts a value to the form in which this column stores it.
    ///
    /// @throws InvalidInput if it does not fit
    public Object accept(Object given) {
        requireValue(given);
        Object value =
                switch (Values.widen(given)) {
                    case Long number when type == ValueType.DOUBLE -> (Object) number.doubleValue();
                    case Long number when type == ValueType.DECIMAL ->
                            scaled(BigDecimal.valueOf(number));
                    case BigDecimal number when type == ValueType.DECIMAL -> scaled(number);
                    case Geometry shape when type == ValueType.SHAPE ->
                            Shapes.normalize(name, shape);
                    case float[] vector -> vector.clone();
                    case Object other -> other;
                };
        check(value);
        return value;
    }

    /// A number that does not fit stays as it is, and [#check] refuses it.
    private BigDecimal scaled(BigDecimal number) {
        return number.stripTrailingZeros().scale() > size
                        || (long) number.precision() - number.scale() > 19
                ? number
                : number.setScale(size, RoundingMode.UNNECESSARY);
    }

    /// Checks a value that [#accept] has returned. Replicas do so too, so the result must never
    /// depend on the version of a library.
    public void check(Object value) {
        requireValue(value);
        if (!type.isInstance(value)) {
            throw invalid(
                    InvalidInput.Problem.WRONG_TYPE,
                    "a " + value.getClass().getSimpleName() + " is no value of type " + type);
        }
        switch (value) {
            case Double number ->
                    InvalidInput.requireRange(name, number, -Double.MAX_VALUE, Double.MAX_VALUE);
            case BigDecimal number
                    when number.scale() != size
                            || number.unscaledValue().bitLength() >= Long.SIZE ->
                    throw invalid(
                            InvalidInput.Problem.OUT_OF_RANGE,
                            number + " does not fit 18 digits with " + size + " after the point");
            case String text -> checkText(text);
            case List<?> list -> {
                InvalidInput.requireRange("elements of " + name, list.size(), 0, LIST_ELEMENTS_MAX);
                list.forEach(element()::check);
            }
            case float[] vector -> checkVector(vector);
            case Geometry shape -> Shapes.checkCoordinates(name, shape);
            default -> {}
        }
    }

    private void requireValue(@Nullable Object value) {
        if (value == null) {
            throw invalid(InvalidInput.Problem.WRONG_TYPE, "it must not be null");
        }
    }

    private void checkText(String text) {
        InvalidInput.requireUnicode(name, text);
        if (search == Search.NONE
                && text.length() > STRING_BYTES_MAX / 3
                && Bytes.utf8(text).length() > STRING_BYTES_MAX) {
            throw invalid(
                    InvalidInput.Problem.OUT_OF_RANGE,
                    "a string has at most " + STRING_BYTES_MAX + " bytes; use a text column");
        }
    }

    private void checkVector(float[] vector) {
        if (vector.length != size) {
            throw invalid(
                    InvalidInput.Problem.WRONG_DIMENSION,
                    "the vector has " + vector.length + " dimensions instead of " + size);
        }
        float square = 0;
        for (float component : vector) {
            InvalidInput.requireRange(name, component, -COMPONENT_MAX, COMPONENT_MAX);
            square += component * component;
        }
        if (search == Search.COSINE && square < Float.MIN_NORMAL) {
            throw invalid(InvalidInput.Problem.OUT_OF_RANGE, "a vector of length 0 has no cosine");
        }
    }

    private InvalidInput invalid(InvalidInput.Problem problem, String detail) {
        return new InvalidInput(problem, name, detail);
    }

    /// The name and the type, in the words of the factory methods.
    public String describe() {
        return name
                + " "
                + switch (type) {
                    case LONG -> "integer";
                    case DOUBLE -> "real";
                    case DECIMAL -> "decimal(" + size + ")";
                    case STRING ->
                            switch (search) {
                                case WORDS -> "text";
                                case ENGLISH -> "englishText";
                                case FOLDED -> "foldedText";
                                case NONE, EUCLIDEAN, COSINE, DOT_PRODUCT, BOXES -> "string";
                            };
                    case LIST -> size == 1 ? "strings" : "integers";
                    case VECTOR -> "vector(" + size + ", " + search + ")";
                    case SHAPE -> search == Search.BOXES ? "shape" : type.name();
                    case BOOLEAN, BYTES, APPROXIMATION -> type.name();
                };
    }

    /// Appends columns.
    public static BytesWriter write(BytesWriter out, List<Column> columns) {
        out.i32(columns.size());
        columns.forEach(column ->
                out.text(column.name)
                        .choice(ValueType.ALL, column.type)
                        .i32(column.size)
                        .choice(SEARCHES, column.search));
        return out;
    }

    /// Reads what [#write] wrote.
    public static List<Column> read(BytesReader in) {
        return Formats.readAll(
                in,
                _ ->
                        new Column(
                                in.text(),
                                in.choice(ValueType.ALL),
                                in.i32(),
                                in.choice(SEARCHES)));
    }
}
