package dev.quorate.internal.listener.resp;

import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/// Answer to a client, independent of the protocol version.
public sealed interface Reply {
    /// Size of a reply without its content, roughly.
    long HEADER_BYTES = 16;

    /// Nothing there.
    Reply NIL = new Nil();

    /// Done.
    Reply OK = new Simple("OK");

    /// No value.
    record Nil() implements Reply {}

    /// No value where a sequence is expected: after `EXEC`, if a watched key has changed.
    record NoSequence() implements Reply {}

    /// A short status.
    record Simple(String text) implements Reply {}

    /// An error of any origin.
    sealed interface AnyError extends Reply {
        /// The message, which begins with its upper-case code.
        String text();
    }

    /// An error that is the result of a command, whatever its text: scripts choose their own.
    record Failure(String text) implements AnyError {}

    /// A script has used a key outside of its slot, and its entry was rolled back. No script can
    /// return this type, so it is safe to run the script again as a transaction.
    record OtherSlots(String text) implements AnyError {}

    /// The request or its reply is not small, or exceeds its [ReplyLimit], and the request had no
    /// effect. The node reserves memory, and executes it again. No script can return this type.
    ///
    /// @param bytes size of the request or the reply
    record TooLarge(long bytes) implements AnyError {
        @Override
        public String text() {
            return "ERR a request or reply of "
                    + bytes
                    + " bytes needs a server that runs in a node";
        }
    }

    /// The cluster has not delivered a result. Only this type leads to retries; no state machine
    /// returns it.
    record Unserved(Cause cause, String text) implements AnyError {
        /// Why there is no result.
        public enum Cause {
            /// Not executed: the client must ask another node.
            REDIRECTED,

            /// Not executed: the vShard is moving, or paused for a backup or restore.
            PAUSED,

            /// Not executed: there is no leader, or no room for the request.
            UNAVAILABLE,

            /// Not executed in time although all groups have leaders: it is slow, or waits for
            /// other requests.
            BUSY,
            /// Perhaps executed.
            UNKNOWN;

            /// Whether a reply is an [Unserved] with this cause.
            public boolean explains(Reply reply) {
                return reply instanceof Unserved unserved && unserved.cause() == this;
            }
        }

        /// Whether the node may send the command again.
        public boolean isTemporary() {
            return cause == Cause.PAUSED || cause == Cause.UNAVAILABLE || cause == Cause.BUSY;
        }

        /// The error that no client retries (rule R21).
        public static Unserved unknown(String detail) {
            return new Unserved(Cause.UNKNOWN, "UNKNOWN " + detail);
        }
    }

    /// A number.
    record Int(long value) implements Reply {}

    /// Bytes.
    record Bulk(Bytes value) implements Reply {}

    /// Text for people, such as that of `INFO`; [Bulk] in protocol versions without this type. No
    /// state machine returns it.
    record Verbatim(String text) implements Reply {}

    /// A sequence.
    record Sequence(List<Reply> items) implements Reply {
        public Sequence {
            items = List.copyOf(items);
        }
    }

    /// Names and values; encoded as a flat sequence in protocol versions without maps.
    ///
    /// @param namesAndValues names and values, alternating
    record Dictionary(List<Reply> namesAndValues) implements Reply {
        public Dictionary {
            namesAndValues = List.copyOf(namesAndValues);
            if (namesAndValues.size() % 2 != 0) {
                throw new IllegalArgumentException("a name without a value");
            }
        }
    }

    /// A number with a fraction; text in protocol versions without this type.
    record Real(double value) implements Reply {
        /// The shortest text that means this number, as Redis writes it.
        public String text() {
            if (Double.isInfinite(value)) {
                return value > 0 ? "inf" : "-inf";
            }
            if (value == Math.rint(value) && Math.abs(value) < 1e17) {
                return Long.toString((long) value);
            }
            BigDecimal number = new BigDecimal(Double.toString(value)).stripTrailingZeros();
            int exponent = number.precision() - number.scale() - 1;
            if (exponent >= -5 && exponent < 21) {
                return number.toPlainString();
            }
            String digits = number.unscaledValue().abs().toString();
            String fraction = digits.length() == 1 ? "" : "." + digits.substring(1);
            return (value < 0 ? "-" : "")
                    + digits.charAt(0)
                    + fraction
                    + (exponent < 0 ? "e-" : "e+")
                    + Math.abs(exponent);
        }
    }

    /// Members of a set, in any order.
    record Members(List<Reply> items) implements Reply {
        public Members {
            items = List.copyOf(items);
        }
    }

    /// Members and scores; nested pairs in protocol versions with the type [Real].
    record Scored(List<Reply> membersAndScores) implements Reply {
        public Scored {
            membersAndScores = List.copyOf(membersAndScores);
        }
    }

    /// Names and values; nested pairs in protocol versions without maps.
    ///
    /// @param namesAndValues names and values, alternating
    record Keyed(List<Reply> namesAndValues) implements Reply {
        public Keyed {
            namesAndValues = List.copyOf(namesAndValues);
            if (namesAndValues.size() % 2 != 0) {
                throw new IllegalArgumentException("a name without a value");
            }
        }

        /// The pairs.
        public List<Reply> pairs() {
            List<Reply> pairs = new ArrayList<>();
            for (int i = 0; i < namesAndValues.size(); i += 2) {
                pairs.add(new Sequence(namesAndValues.subList(i, i + 2)));
            }
            return pairs;
        }
    }

    /// Approximate size in memory and on a connection.
    static long sizeBytes(Reply reply) {
        return switch (reply) {
            case Nil _, NoSequence _, Int _, Real _ -> HEADER_BYTES;
            case Simple(String text) -> HEADER_BYTES + text.length();
            case Verbatim(String text) -> HEADER_BYTES + text.length();
            case AnyError error -> HEADER_BYTES + error.text().length();
            case Bulk(Bytes value) -> HEADER_BYTES + value.length();
            case Sequence(List<Reply> items) -> sizeBytes(items);
            case Dictionary(List<Reply> items) -> sizeBytes(items);
            case Members(List<Reply> items) -> sizeBytes(items);
            case Scored(List<Reply> items) -> sizeBytes(items);
            case Keyed(List<Reply> items) -> sizeBytes(items);
        };
    }

    private static long sizeBytes(List<Reply> items) {
        long bytes = HEADER_BYTES;
        for (Reply item : items) {
            bytes += sizeBytes(item);
        }
        return bytes;
    }

    /// Whether a reply fits the memory that a node reserves for a request at first.
    static boolean isSmall(Reply reply, boolean hasScript) {
        long bytes = sizeBytes(reply);
        return bytes <= Limits.SMALL_VALUE_BYTES_MAX
                || (!hasScript && bytes <= Limits.SMALL_ANSWER_BYTES_MAX && hasSmallValues(reply));
    }

    private static boolean hasSmallValues(Reply reply) {
        return switch (reply) {
            case Nil _, NoSequence _, Int _, Real _, Simple _, AnyError _, Verbatim _ -> true;
            case Bulk(Bytes value) -> value.length() <= Limits.SMALL_VALUE_BYTES_MAX;
            case Sequence(List<Reply> items) -> hasSmallValues(items);
            case Dictionary(List<Reply> items) -> hasSmallValues(items);
            case Members(List<Reply> items) -> hasSmallValues(items);
            case Scored(List<Reply> items) -> hasSmallValues(items);
            case Keyed(List<Reply> items) -> hasSmallValues(items);
        };
    }

    private static boolean hasSmallValues(List<Reply> items) {
        return items.stream().allMatch(Reply::hasSmallValues);
    }

    /// Text as [Bulk].
    static Reply text(String text) {
        return new Bulk(Bytes.utf8(text));
    }

    /// Items as [Sequence].
    static Reply list(Reply... items) {
        return new Sequence(List.of(items));
    }

    /// Names and values as [Dictionary].
    static Reply map(Reply... namesAndValues) {
        return new Dictionary(List.of(namesAndValues));
    }
}
