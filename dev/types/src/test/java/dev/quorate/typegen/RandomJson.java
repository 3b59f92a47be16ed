package dev.quorate.typegen;

import dev.quorate.internal.json.Schema;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Guesses the JSON of a type from its schema. Most guesses can be decoded.
final class RandomJson {
    private static final List<String> TEXTS =
            List.of("a", "A", " a", "b", "a-b", "icu", "12", "Ada@x.org", "ada@x.org");
    private static final List<Long> NUMBERS =
            List.of(-3L, 0L, 1L, 2L, 7L, 50L, 98L, 2_000L, 6_500_000_000L);
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final Random random = new Random(1);
    private final List<Schema> enclosing = new ArrayList<>();

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(isNarrow ? Math.min(2, all.size()) : all.size()));
    }

    /// Whether the present value has few different parts, so that some of them collide.
    private boolean isNarrow;

    JsonNode of(Schema schema) {
        isNarrow = enclosing.isEmpty() ? random.nextInt(3) == 0 : isNarrow;
        if (schema.kind().startsWith("the type that encloses")) {
            return enclosing.size() > 4 ? NODES.objectNode() : of(enclosing.getFirst());
        }
        enclosing.add(schema);
        JsonNode json = random.nextInt(20) == 0 ? NODES.nullNode() : content(schema);
        enclosing.removeLast();
        return json;
    }

    private JsonNode content(Schema schema) {
        String kind = schema.kind().replaceFirst(",.*", "");
        return switch (kind) {
            case "String" -> NODES.stringNode(pick(TEXTS));
            case "int", "Integer" -> NODES.numberNode(pick(NUMBERS) % 10_000);
            case "long", "Long" -> NODES.numberNode(pick(NUMBERS));
            case "double", "BigDecimal" -> NODES.numberNode(pick(NUMBERS) / 2.0);
            case "boolean" -> NODES.booleanNode(random.nextBoolean());
            case "an enum" -> NODES.stringNode(pick(List.copyOf(schema.parts().keySet())));
            case "a list", "a set" -> {
                ArrayNode elements = NODES.arrayNode();
                IntStream.range(0, random.nextInt(isNarrow ? 3 : 5))
                        .forEach(_ -> elements.add(of(part(schema, "[]"))));
                yield elements;
            }
            case "a map" -> {
                ObjectNode entries = NODES.objectNode();
                for (int left = random.nextInt(5); left > 0; left--) {
                    JsonNode key = of(part(schema, "[key]"));
                    entries.set(
                            key.isObject() && random.nextInt(4) > 0 ? key.toString() : textOf(key),
                            of(part(schema, "[]")));
                }
                yield entries;
            }
            case "an object" -> fields(schema);
            case "one of several classes" -> {
                String name = pick(List.copyOf(schema.parts().keySet()));
                yield NODES.objectNode().put("type", name).setAll(fields(part(schema, name)));
            }
            default ->
                    random.nextBoolean()
                            ? NODES.stringNode(pick(TEXTS))
                            : NODES.numberNode(pick(NUMBERS));
        };
    }

    private String textOf(JsonNode key) {
        String text = key.isContainer() ? "" : key.asString();
        return key.isNull() ? pick(TEXTS) : text.isEmpty() ? "a-b" : text;
    }

    private ObjectNode fields(Schema schema) {
        ObjectNode fields = NODES.objectNode();
        schema.parts()
                .forEach((name, field) -> {
                    // older data lacks what was added
                    if (field.status() != Schema.Status.RETIRED
                            && (field.since() == 1 || random.nextBoolean())) {
                        JsonNode content = of(field);
                        if (field.kind().endsWith("unwrapped")
                                && content instanceof ObjectNode inner) {
                            fields.setAll(inner);
                        } else {
                            fields.set(name, content);
                        }
                    }
                });
        return random.nextInt(20) == 0 && !fields.has("city") ? fields.put("city", "Oslo") : fields;
    }

    private static Schema part(Schema schema, String name) {
        return Objects.requireNonNull(schema.parts().get(name));
    }
}
