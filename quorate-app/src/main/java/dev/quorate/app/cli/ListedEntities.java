package dev.quorate.app.cli;

import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.RepairService.ListedEntity;
import dev.quorate.internal.admin.http.RepairService.PageDocument;
import dev.quorate.internal.entity.ExactJson;
import dev.quorate.internal.types.PrintableText;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// The entities of a type that pass the options of `quorate entity`, fetched page by page.
record ListedEntities(AdminOptions options, String type, String prefix, List<String> where) {
    private static final int CELL_LENGTH_MAX = 40;

    /// Passes on the pages, until the visitor returns false.
    void forEachPage(Predicate<PageDocument> visitor) {
        ProgressLines progress = new ProgressLines(options.errors());
        long count = 0;
        String after = null;
        do {
            var request = new AdminRequests.EntityListing(type, prefix, where, after);
            PageDocument page =
                    options.first(
                            (client, node) -> client.call(node, AdminApi.ENTITIES_LIST, request));
            count += page.entities().size();
            after = visitor.test(page) ? page.last() : null;
            if (after != null) {
                progress.show(
                        "Found %d entities in %d %% of the vShards."
                                .formatted(count, page.percent()));
            }
        } while (after != null);
    }

    /// Prints at most so many, as a table or as JSON Lines.
    void print(long limit) {
        List<Integer> widths = new ArrayList<>();
        long[] left = {limit};
        forEachPage(page -> {
            List<ListedEntity> some = page.entities().stream().limit(left[0]).toList();
            left[0] -= some.size();
            Stream<String> lines =
                    options.isJson()
                            ? some.stream().map(ListedEntities::lineOf)
                            : rowsOf(page.fields(), some, widths);
            return options.printLines(lines) && left[0] > 0;
        });
        if (left[0] == limit && !options.isJson()) {
            var _ = options.printLines(Stream.of("There is no such entity."));
        }
    }

    private static String lineOf(ListedEntity one) {
        return JsonNodeFactory.instance
                .objectNode()
                .put("key", one.key())
                .put("revision", one.revision())
                .set("value", ExactJson.parse(one.json()))
                .toString();
    }

    /// @param widths of the columns; the first rows set them, and get the titles
    private static Stream<String> rowsOf(
            List<String> fields, List<ListedEntity> some, List<Integer> widths) {
        List<List<String>> rows =
                new ArrayList<>(some.stream().map(one -> cellsOf(fields, one)).toList());
        if (widths.isEmpty() && !rows.isEmpty()) {
            rows.addFirst(
                    Stream.concat(
                                    Stream.of("KEY"),
                                    fields.isEmpty() ? Stream.of("VALUE") : fields.stream())
                            .toList());
            IntStream.range(0, rows.getFirst().size())
                    .map(column ->
                            rows.stream().mapToInt(row -> row.get(column).length()).max().orElse(0))
                    .forEach(widths::add);
        }
        return rows.stream()
                .map(row ->
                        IntStream.range(0, row.size())
                                .mapToObj(i ->
                                        row.get(i)
                                                + " "
                                                        .repeat(
                                                                Math.max(
                                                                        0,
                                                                        widths.get(i)
                                                                                - row.get(i)
                                                                                        .length())))
                                .collect(Collectors.joining("  "))
                                .stripTrailing());
    }

    private static List<String> cellsOf(List<String> fields, ListedEntity one) {
        JsonNode value = ExactJson.parse(one.json());
        Stream<JsonNode> cells =
                fields.isEmpty() ? Stream.of(value) : fields.stream().map(value::path);
        return Stream.concat(Stream.of(one.key()), cells.map(ListedEntities::textOf))
                .map(PrintableText::line)
                .toList();
    }

    private static String textOf(JsonNode cell) {
        String text = cell.isString() ? cell.asString() : cell.toString();
        return text.codePointCount(0, text.length()) > CELL_LENGTH_MAX
                ? text.substring(0, text.offsetByCodePoints(0, CELL_LENGTH_MAX - 1)) + "…"
                : text;
    }
}
