package dev.quorate.internal.read;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;

/// Queries with which a backup reads all keys of a group as they are at one moment, and an archive
/// what is written afterwards.
public sealed interface ExportRequest {
    /// First byte of these queries; that of other queries is their version.
    byte FORMAT = -2;

    /// The backup format of the store, whose machines answer these queries themselves. For other
    /// machines they are wrapped in a [GroupQuery.Export].
    String STORE = "the key-value store";

    /// The format of entities, whose rows are exported like those of the store.
    String ENTITIES = "entities";

    /// The format of an application's storage engine, whose rows are exported like keys.
    String ENGINE = "the rows of an engine";

    /// First byte of the store's rows that hold a key.
    byte KEY_ROW = 1;

    /// First byte of the store's rows that hold an entity.
    byte ENTITY_ROW = 6;

    /// An export that is not read for so long is closed, because its backup has stopped.
    long LEASE_NANOS = 600_000_000_000L;

    /// Number of the export, chosen by the caller.
    long number();

    /// Keeps the present state until the export ends. The answer is an [Opened].
    record Open(long number) implements ExportRequest {}

    /// Reads rows of a vShard. The answer is a [Page].
    ///
    /// @param from where the last page ended; empty at first
    /// @param bytesMax approximate size of the page
    record Read(long number, VShardId vshard, Bytes from, int bytesMax) implements ExportRequest {}

    /// Where a [Read] of an application's state continues.
    ///
    /// @param isUndivided whether it reads the group's undivided data instead of the vShard
    /// @param page from 0 on
    record Cursor(boolean isUndivided, long page) {
        /// Encodes the cursor.
        public Bytes encode() {
            return new BytesWriter().u8(isUndivided ? 1 : 0).i64(page).finish();
        }

        /// Decodes a cursor.
        public static Cursor decode(Bytes encoded) {
            BytesReader in = new BytesReader(encoded);
            return new Cursor(in.below(2) == 1, in.i64());
        }
    }

    /// Ends the export.
    record End(long number) implements ExportRequest {}

    /// The state that is being exported.
    ///
    /// @param stampMicros log time of its last command
    record Opened(long keys, long stampMicros) {
        /// Encodes the answer.
        public Bytes encode() {
            return new BytesWriter().i64(keys).i64(stampMicros).finish();
        }

        /// Decodes an answer.
        public static Opened decode(Bytes answer) {
            BytesReader in = new BytesReader(answer);
            return new Opened(in.i64(), in.i64());
        }
    }

    /// Rows, in the form in which vShards move between groups.
    ///
    /// @param next where the next page begins; empty after the last one
    /// @param isKnown false if the export has ended, for example because another node leads now
    record Page(boolean isKnown, Bytes next, Bytes rows) {
        public static final Page UNKNOWN = new Page(false, Bytes.EMPTY, Bytes.EMPTY);

        /// Number of keys among the rows.
        public int keys() {
            int keys = 0;
            BytesReader in = new BytesReader(rows);
            while (in.hasMore()) {
                byte kind = in.bytes().at(0);
                keys += kind == KEY_ROW || kind == ENTITY_ROW ? 1 : 0;
                in.u8();
                in.bytes();
            }
            return keys;
        }

        /// Encodes the answer.
        public Bytes encode() {
            return new BytesWriter().u8(isKnown ? 1 : 0).bytes(next).bytes(rows).finish();
        }

        /// Decodes an answer.
        public static Page decode(Bytes answer) {
            BytesReader in = new BytesReader(answer);
            return new Page(in.u8() == 1, in.bytes(), in.bytes());
        }
    }

    /// Encodes the query.
    default Bytes encode() {
        BytesWriter out = new BytesWriter().u8(FORMAT);
        return switch (this) {
            case Open(long number) -> out.u8(1).i64(number).finish();
            case Read(long number, VShardId vshard, Bytes from, int bytesMax) ->
                    out.u8(2).i64(number).i32(vshard.value()).bytes(from).i32(bytesMax).finish();
            case End(long number) -> out.u8(3).i64(number).finish();
        };
    }

    /// Whether a query of the store is one of these.
    static boolean isOne(Bytes query) {
        return !query.isEmpty() && query.at(0) == FORMAT;
    }

    /// Decodes what [#encode()] wrote.
    ///
    /// @throws dev.quorate.types.MalformedBytes if it is something else
    static ExportRequest decode(Bytes query) {
        BytesReader in = new BytesReader(query);
        in.u8();
        return switch (in.below(4)) {
            case 1 -> new Open(in.i64());
            case 2 -> new Read(in.i64(), new VShardId(in.i32()), in.bytes(), in.i32());
            default -> new End(in.i64());
        };
    }
}
