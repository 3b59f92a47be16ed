package dev.quorate.internal.listener.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.remote.RemoteError;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.node.Watch;
import dev.quorate.types.Bytes;
import java.nio.charset.CharacterCodingException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the arguments of one command `Q.*` from left to right. Each method throws a [RemoteError]
/// that names the argument if it is missing or cannot be used.
public final class RemoteArguments {
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final long TIMEOUT_MILLIS_MAX = 60_000;
    private static final int SHOWN_BYTES = 40;
    private static final Pattern POSITION = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");

    private final List<Bytes> request;
    private final Set<String> seenOptions = new HashSet<>();
    private int next = 1;

    RemoteArguments(List<Bytes> request) {
        this.request = request;
    }

    boolean hasMore() {
        return next < request.size();
    }

    /// Requires that all arguments are read.
    void end() {
        if (hasMore()) {
            throw RemoteError.malformed(
                    "there is an argument too many: " + shown(request.get(next)));
        }
    }

    /// Any bytes, at most as many as a key has.
    Bytes bytes(String what) {
        return take(what, EntityLimits.KEY_BYTES);
    }

    /// A text that is at most as long as a key.
    String text(String what) {
        return utf8(bytes(what), what).toUtf8();
    }

    /// A text that is at most as long as a message.
    Bytes content(String what) {
        return utf8(take(what, EntityLimits.VALUE_BYTES), what);
    }

    long number(String what, long min, long max) {
        Bytes word = bytes(what);
        OptionalLong number = Decimal.parse(word);
        if (number.isEmpty() || number.getAsLong() < min || number.getAsLong() > max) {
            String least = min == Long.MIN_VALUE ? "" : " of at least " + min;
            String range = max == Long.MAX_VALUE ? least : " from " + min + " to " + max;
            throw RemoteError.malformed(
                    "%s must be an integer%s, not %s".formatted(what, range, shown(word)));
        }
        return number.getAsLong();
    }

    long number(String what, long min) {
        return number(what, min, Long.MAX_VALUE);
    }

    Duration millis(String what, long min, long max) {
        return Duration.ofMillis(number(what, min, max));
    }

    /// The value of the option `TIMEOUT`.
    Duration timeout(long millisMin) {
        return millis("TIMEOUT", millisMin, TIMEOUT_MILLIS_MAX);
    }

    /// One of some upper-case words, which the client may write in any case.
    String choice(String what, String... words) {
        Bytes word = bytes(what);
        String lower = CommandSpec.lower(word);
        for (String known : words) {
            if (known.toLowerCase(Locale.ROOT).equals(lower)) {
                return known;
            }
        }
        throw RemoteError.malformed(
                "%s must be %s, not %s".formatted(what, String.join(" or ", words), shown(word)));
    }

    /// The name of the next option, each of which may be given once.
    String option(String... names) {
        String name = choice("an option", names);
        if (!seenOptions.add(name)) {
            throw RemoteError.malformed("the option " + name + " is given twice");
        }
        return name;
    }

    /// A position; null for `$`.
    Watch.@Nullable Position position() {
        Bytes word = bytes("the position");
        Matcher parts = POSITION.matcher(word.toUtf8());
        if (parts.matches()) {
            return new Watch.Position(
                    Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)));
        }
        if (!word.toUtf8().equals("$")) {
            throw RemoteError.malformed(
                    "the position must be $, or one from a reply such as 0-17, not " + shown(word));
        }
        return null;
    }

    private Bytes take(String what, int bytesMax) {
        if (!hasMore()) {
            throw RemoteError.malformed(what + " is missing");
        }
        Bytes word = request.get(next++);
        if (word.length() > bytesMax) {
            throw new RemoteError(
                    RemoteError.Code.INVALID,
                    "TOO_LARGE %s has %d bytes, and may have %d"
                            .formatted(what, word.length(), bytesMax));
        }
        return word;
    }

    /// A replacement character would give different names the same key.
    private static Bytes utf8(Bytes word, String what) {
        try {
            var _ = UTF_8.newDecoder().decode(word.asBuffer());
            return word;
        } catch (CharacterCodingException _) {
            throw RemoteError.malformed(what + " is not valid UTF-8");
        }
    }

    static String shown(Bytes word) {
        Bytes start = Bytes.read(word.asBuffer(), Math.min(SHOWN_BYTES, word.length()));
        return "'" + PrintableText.line(start.toUtf8()) + "'";
    }
}
