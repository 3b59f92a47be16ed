package dev.quorate.internal.entity.wire;

import java.math.BigDecimal;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/// A condition on a field of an entity's JSON, such as `owner.name=Ada` or `state!=closed`. A
/// missing field counts as null, and a list has the values of all its elements.
public record FieldCondition(List<String> path, boolean isNegated, String value) {
    private static final Pattern SYNTAX =
            Pattern.compile("([^=]*[^=!<>\\s])(!?)=(.*)", Pattern.DOTALL);

    /// Parses a condition.
    ///
    /// @throws IllegalArgumentException if the text is none
    public static FieldCondition parse(String text) {
        Matcher parts = SYNTAX.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    "a condition is FIELD=VALUE or FIELD!=VALUE, without spaces around the sign, not \"%s\""
                            .formatted(text));
        }
        return new FieldCondition(
                List.of(parts.group(1).split("\\.", -1)),
                !parts.group(2).isEmpty(),
                parts.group(3));
    }

    public boolean holdsFor(JsonNode entity) {
        return has(entity, 0) != isNegated;
    }

    private boolean has(JsonNode json, int depth) {
        if (json.isArray()) {
            return json.valueStream().anyMatch(element -> has(element, depth));
        }
        if (depth < path.size()) {
            return has(json.path(path.get(depth)), depth + 1);
        }
        if (json.isNumber()) {
            return isNumber(json.decimalValue());
        }
        return value.equals(
                json.isMissingNode()
                        ? "null"
                        : json.isString() ? json.asString() : json.toString());
    }

    private boolean isNumber(BigDecimal number) {
        try {
            return new BigDecimal(value).compareTo(number) == 0;
        } catch (NumberFormatException _) {
            return false;
        }
    }

    @Override
    public String toString() {
        return String.join(".", path) + (isNegated ? "!=" : "=") + value;
    }
}
