package dev.quorate.examples.demo;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.dataformat.csv.CsvMapper;
import tools.jackson.dataformat.csv.CsvReadFeature;

/// Reads a CSV file (RFC 4180): commas between the fields, and a header as the first row. Blank
/// rows are skipped. Methods throw a [BadDataFile].
final class CsvRecords {
    private static final String HEADER_FIRST = "; the first row must name the columns";
    private static final CsvMapper CSV =
            CsvMapper.builder().enable(CsvReadFeature.TRIM_SPACES).build();

    private record Cells(int line, List<String> values) {
        /// The cells as names of columns, up to the last one that is not blank.
        List<String> names() {
            return values.stream().limit(width()).map(FileRecord::nameOf).toList();
        }

        int width() {
            int width = values.size();
            while (width > 0 && FileRecord.clean(values.get(width - 1)).isEmpty()) {
                width--;
            }
            return width;
        }
    }

    private CsvRecords() {}

    /// Converts each row of a file that must have these columns.
    static <T> List<T> read(
            DecodedFile file, List<String> columns, Function<FileRecord, T> convert) {
        return records(file, rows(file), columns).stream().map(convert).toList();
    }

    /// The rows with all columns of the header.
    static List<FileRecord> readAll(DecodedFile file) {
        List<Cells> rows = rows(file);
        return records(file, rows, rows.getFirst().names());
    }

    private static List<FileRecord> records(
            DecodedFile file, List<Cells> rows, List<String> columns) {
        List<String> names = rows.getFirst().names();
        int headerLine = rows.getFirst().line();
        for (String column : columns) {
            int count = Collections.frequency(names, column);
            if (count != 1) {
                String cause = count == 0 ? "the header lacks " : "the header repeats ";
                String name = column.isEmpty() ? "an empty name" : column;
                throw new BadDataFile(file.path(), headerLine, cause + name + HEADER_FIRST);
            }
        }
        if (rows.size() == 1) {
            throw new BadDataFile(file.path(), headerLine, "no rows follow the header");
        }
        List<FileRecord> records = new ArrayList<>();
        for (Cells row : rows.subList(1, rows.size())) {
            if (row.values().size() < names.size() || row.width() > names.size()) {
                throw new BadDataFile(
                        file.path(),
                        row.line(),
                        "%d fields, but the header has %d%s"
                                .formatted(
                                        row.values().size(),
                                        names.size(),
                                        records.isEmpty() ? HEADER_FIRST : ""));
            }
            if (row.names().equals(names)) {
                throw new BadDataFile(file.path(), row.line(), "a second header; remove it");
            }
            Map<String, String> fields = new LinkedHashMap<>();
            columns.forEach(name -> fields.put(name, row.values().get(names.indexOf(name))));
            records.add(new FileRecord(file.path(), row.line(), fields));
        }
        return records;
    }

    /// The rows that are not blank; at least one.
    private static List<Cells> rows(DecodedFile file) {
        String header = file.text().strip().lines().findFirst().orElse("").strip();
        if (header.replaceAll("\"[^\"]*\"", "").matches(".*[;\t|].*")) {
            throw new BadDataFile(
                    file.path().toString(),
                    "the header has semicolons, tabs or bars; save the file with commas between the"
                            + " fields");
        }
        List<Cells> rows = new ArrayList<>();
        int line = 1;
        try (JsonParser parser = CSV.createParser(file.text())) {
            while (parser.nextToken() == JsonToken.START_ARRAY) {
                line = parser.currentLocation().getLineNr();
                List<String> values = new ArrayList<>();
                while (parser.nextToken() == JsonToken.VALUE_STRING) {
                    values.add(parser.getString());
                }
                Cells row = new Cells(line, values);
                if (row.width() > 0) {
                    rows.add(row);
                }
            }
        } catch (JacksonException failure) {
            throw file.malformed("CSV", line, failure);
        }
        if (rows.isEmpty()) {
            throw new BadDataFile(file.path(), 1, "the file has no header");
        }
        return rows;
    }
}
