package dev.quorate.internal.types;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The leading bytes that identify Quorate's own requests to a group (`docs/formats/requests.md`).
/// Encoders write them; only `GroupEntry` and `GroupQuery` test for them.
public final class Prefixes {
    private Prefixes() {}

    /// The first byte of a session entry.
    public enum OfEntry {
        SESSION_WRITE(1),
        MOVE(2),
        CHECK(3),
        TRANSACTION(5),
        ACKNOWLEDGEMENT(6),
        CHECKED_WRITE(7),
        CATALOG_WRITE(8);

        private static final List<OfEntry> ALL = List.of(values());
        private final int code;

        OfEntry(int code) {
            this.code = code;
        }

        /// The byte. The names of the rows that moves and transactions keep begin with it, too.
        public int code() {
            return code;
        }

        /// The prefix of a payload; null if it has none of these.
        public static @Nullable OfEntry find(Bytes payload) {
            for (int i = 0; !payload.isEmpty() && i < ALL.size(); i++) {
                if (ALL.get(i).code == payload.at(0)) {
                    return ALL.get(i);
                }
            }
            return null;
        }
    }

    /// The beginning of a query: a byte and a text, because applications may use any first byte.
    public enum OfQuery {
        SLOTS(0xFC, "dev.quorate.tx/1"),
        RECORDED(0xFC, "dev.quorate.recorded/1"),
        VIEW(0xFD, "dev.quorate.view/1"),
        EXPORT(0xFD, "dev.quorate.backup/1"),
        LOCK_STATUS(0xFD, "dev.quorate.locks/1");

        private static final List<OfQuery> ALL = List.of(values());
        private final int first;
        private final String text;

        @SuppressWarnings("ImmutableEnumChecker") // Bytes is immutable
        private final Bytes encoded;

        OfQuery(int first, String text) {
            this.first = first;
            this.text = text;
            encoded = writer().finish();
        }

        /// A new writer that contains the prefix.
        public BytesWriter writer() {
            return new BytesWriter().u8(first).text(text);
        }

        /// The prefix of a query; null if it has none of these.
        public static @Nullable OfQuery find(Bytes query) {
            for (int i = 0; i < ALL.size(); i++) {
                Bytes prefix = ALL.get(i).encoded;
                if (query.length() >= prefix.length()
                        && query.at(0) == prefix.at(0)
                        && query.asBuffer().limit(prefix.length()).equals(prefix.asBuffer())) {
                    return ALL.get(i);
                }
            }
            return null;
        }

        @Override
        public String toString() {
            return "0x%X and the text %s".formatted(first, text);
        }
    }
}
