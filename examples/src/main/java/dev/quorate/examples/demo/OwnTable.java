package dev.quorate.examples.demo;

import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The table of `--table`: any CSV or JSON file, with inferred column types, and a profile of each
/// column as its question. Methods throw a [BadDataFile].
final class OwnTable {
    /// Codes with leading zeros, and longer ids, stay strings.
    private static final Pattern INTEGER = Pattern.compile("-?(0|[1-9]\\d{0,17})");

    private static final Pattern REAL =
            Pattern.compile("-?((0|[1-9]\\d{0,14})(\\.\\d*)?|\\.\\d+)([eE][+-]?\\d{1,2})?");

    private static final Pattern WITH_COMMA =
            Pattern.compile("-?\\d{1,15}((\\.\\d{3}){0,5},\\d+|(,\\d{3}){1,5}(\\.\\d+)?)");

    private OwnTable() {}

    static DemoContent read(Path path) {
        DecodedFile file = DecodedFile.read(path);
        String text = file.text().stripLeading();
        boolean isJson = text.startsWith("[") || text.startsWith("{");
        List<FileRecord> records =
                isJson
                        ? JsonRecords.read(file, one -> one, (_, _) -> {})
                        : CsvRecords.readAll(file);
        List<String> fields =
                records.stream().flatMap(one -> one.fields().keySet().stream()).distinct().toList();
        if (!isJson) {
            if (fields.stream().anyMatch(REAL.asMatchPredicate())) {
                throw new BadDataFile(
                        path.toString(),
                        "the first row has a number; it must name the columns, such as year_2020");
            }
            fields.forEach(field -> requireClearNumbers(field, records));
        }
        try {
            Table table =
                    Table.of(
                            "data",
                            fields.stream()
                                    .map(field -> columnOf(field, records))
                                    .toArray(Column[]::new));
            List<Row> rows = new ArrayList<>();
            for (FileRecord record : records) {
                @Nullable Object[] values = new @Nullable Object[fields.size()];
                for (int i = 0; i < values.length; i++) {
                    values[i] =
                            valueOf(
                                    textOf(record, fields.get(i)),
                                    table.columns().get(i + 1).type());
                }
                rows.add(table.row(Integer.toString(rows.size() + 1), values));
            }
            return new DemoContent(
                    String.format(
                            Locale.ROOT,
                            "Data read from %s:%n  %,d rows of %s",
                            path,
                            rows.size(),
                            table.describe()),
                    Map.of(table, rows),
                    table.columns().stream()
                            .skip(1)
                            .map(column -> profile(table, column.name(), rows))
                            .toList());
        } catch (InvalidInput invalid) {
            throw new BadDataFile(path.toString(), String.valueOf(invalid.getMessage()));
        }
    }

    private static String textOf(FileRecord record, String field) {
        return record.fields().getOrDefault(field, "").strip();
    }

    /// Refuses a column of numbers with commas, whose values depend on the locale.
    private static void requireClearNumbers(String field, List<FileRecord> records) {
        FileRecord withComma = null;
        for (FileRecord record : records.reversed()) {
            String value = textOf(record, field);
            if (WITH_COMMA.matcher(value).matches()) {
                withComma = record;
            } else if (!value.isEmpty() && !REAL.matcher(value).matches()) {
                return;
            }
        }
        if (withComma != null) {
            throw withComma.invalid(
                    field,
                    "a number that is not ambiguous: save the file with decimal points, and no"
                            + " thousands separators");
        }
    }

    private static Column columnOf(String field, List<FileRecord> records) {
        List<String> values =
                records.stream()
                        .map(one -> textOf(one, field))
                        .filter(value -> !value.isEmpty())
                        .toList();
        String name = field.isEmpty() ? "unnamed" : field.replace(' ', '_');
        if (values.stream().allMatch(INTEGER.asMatchPredicate())) {
            return Column.integer(name);
        }
        if (values.stream().allMatch(REAL.asMatchPredicate())) {
            return Column.real(name);
        }
        return values.stream().allMatch(value -> 3L * value.length() <= Column.STRING_BYTES_MAX)
                ? Column.string(name)
                : Column.text(name);
    }

    private static @Nullable Object valueOf(String text, ValueType type) {
        if (text.isEmpty()) {
            return null;
        }
        if (type == ValueType.LONG) {
            return Long.valueOf(text);
        }
        return type == ValueType.DOUBLE ? (Object) (Double.parseDouble(text) + 0.0) : text;
    }

    private static DemoQuestions.Question profile(Table table, String name, List<Row> rows) {
        List<Object> values =
                rows.stream()
                        .flatMap(row -> Stream.ofNullable(row.get(name)))
                        .sorted(Values::compare)
                        .toList();
        Tuple expected =
                values.isEmpty()
                        ? Tuple.of(0L, 0L, null, null)
                        : Tuple.of(
                                (long) values.size(),
                                values.stream().distinct().count(),
                                values.getFirst(),
                                values.getLast());
        Expr c = Expr.column(name);
        return new DemoQuestions.Question(
                "Column " + name,
                "Expr c = column(\""
                        + name
                        + "\");\n"
                        + "Relation.of(DATA).aggregate(count(c), countDistinct(c), min(c),"
                        + " max(c)).single(all)",
                all -> {
                    Row found =
                            Relation.of(table)
                                    .aggregate(
                                            Aggregate.count(c),
                                            Aggregate.countDistinct(c),
                                            Aggregate.min(c),
                                            Aggregate.max(c))
                                    .single(all);
                    if (!found.values().equals(expected)) {
                        throw new AnswerCheck.Difference(name, found.values(), expected);
                    }
                    return List.of(
                            FileRecord.clean(
                                    String.format(
                                            Locale.ROOT,
                                            "%,d values, %,d distinct, from %.40s to %.40s",
                                            found.getLong("count"),
                                            found.getLong("distinct"),
                                            found.get("min"),
                                            found.get("max"))));
                });
    }
}
