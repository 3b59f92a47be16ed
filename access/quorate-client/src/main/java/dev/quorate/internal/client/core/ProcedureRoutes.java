package dev.quorate.internal.client.core;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Guesses the first key of a procedure from its message, so that the call goes to that key's
/// leader (ADR 107). Now and then a node names the key of a call; the value of the message that
/// occurs in it gives the rule for later calls. A wrong guess costs only time.
final class ProcedureRoutes {
    private static final long REFRESH_NANOS = ClientTime.SECOND_NANOS;

    /// Keys are looked for in the beginning of a message.
    private static final int JSON_LENGTH_MAX = 4_096;

    /// A field whose value, or whose first element, is a number or a text without escapes.
    private static final Pattern FIELD =
            Pattern.compile("(\"[^\"]++\":\\[?)(?:\"([^\"\\\\]++)\"|(-?[0-9]++))");

    private final Map<String, Rule> rules = new HashMap<>();
    private final Map<String, Long> askedNanos = new HashMap<>();

    /// A key is a prefix, the value of a field, and a suffix.
    ///
    /// @param field its JSON up to the value; empty if the key is the prefix
    private record Rule(String prefix, String field, String suffix) {}

    /// The command with its guessed key, if it calls a procedure.
    ClientCommand routed(ClientCommand command) {
        Rule rule = isCall(command) ? rules.get(command.words().get(1)) : null;
        String value = rule == null ? null : valueIn(command, rule.field());
        return rule == null || value == null
                ? command
                : new ClientCommand(
                        command.kind(), rule.prefix() + value + rule.suffix(), command.words());
    }

    /// Whether an attempt should ask for its key.
    boolean asks(ClientCommand command, long nowNanos) {
        if (!isCall(command)) {
            return false;
        }
        Long lastNanos = askedNanos.get(command.words().get(1));
        return lastNanos == null || nowNanos - lastNanos >= REFRESH_NANOS;
    }

    /// Takes the key that a node has named; an empty one removes the rule.
    void learn(ClientCommand command, String key, long nowNanos) {
        String name = command.words().get(1);
        askedNanos.put(name, nowNanos);
        if (key.isEmpty()) {
            rules.remove(name);
        } else if (!key.equals(routed(command).key())) {
            rules.put(name, ruleOf(command, key));
        }
    }

    /// The longest value is the least likely to occur by chance.
    private static Rule ruleOf(ClientCommand command, String key) {
        Rule best = new Rule(key, "", "");
        int length = 0;
        for (Matcher field = fieldsOf(command); field.find(); ) {
            String value = valueOf(field);
            int at = key.indexOf(value);
            if (at >= 0 && value.length() > length) {
                length = value.length();
                best = new Rule(key.substring(0, at), field.group(1), key.substring(at + length));
            }
        }
        return best;
    }

    private static @Nullable String valueIn(ClientCommand command, String wanted) {
        if (wanted.isEmpty()) {
            return "";
        }
        for (Matcher field = fieldsOf(command); field.find(); ) {
            if (field.group(1).equals(wanted)) {
                return valueOf(field);
            }
        }
        return null;
    }

    private static Matcher fieldsOf(ClientCommand command) {
        String json = command.words().get(2);
        return FIELD.matcher(json).region(0, Math.min(json.length(), JSON_LENGTH_MAX));
    }

    private static String valueOf(Matcher field) {
        return field.group(field.start(2) < 0 ? 3 : 2);
    }

    private static boolean isCall(ClientCommand command) {
        return command.key() == null && command.words().get(0).equals("Q.CALL");
    }
}
