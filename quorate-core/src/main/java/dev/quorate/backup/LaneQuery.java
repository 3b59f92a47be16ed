package dev.quorate.backup;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// A query of a backup that the lane answers in place of the state machine ([MachineExports]).
/// Needs cluster version 4.
public final class LaneQuery {
    /// Asks for [dev.quorate.api.ShardedStateMachine#backupFormats], and begins all other such
    /// queries. Applications choose their queries freely, so one byte would not identify it.
    public static final Bytes FORMATS =
            new BytesWriter().u8(0xFD).text("dev.quorate.backup/1").finish();

    private LaneQuery() {}

    /// Where an [ExportRequest.Read] continues.
    ///
    /// @param isUndivided whether it reads the group's undivided data instead of the vShard
    /// @param page from 0 on
    public record Cursor(boolean isUndivided, long page) {
        /// Encodes the cursor.
        public Bytes encode() {
            return new BytesWriter().u8(isUndivided ? 1 : 0).i64(page).finish();
        }

        static Cursor decode(Bytes encoded) {
            BytesReader in = new BytesReader(encoded);
            return new Cursor(in.below(2) == 1, in.i64());
        }
    }

    /// Wraps a request.
    public static Bytes of(ExportRequest request) {
        return new BytesWriter()
                .raw(FORMATS.toByteArray(), FORMATS.length())
                .bytes(request.encode())
                .finish();
    }

    /// Whether a query is one of these.
    public static boolean isOne(Bytes query) {
        return query.length() >= FORMATS.length()
                && query.at(0) == FORMATS.at(0)
                && Bytes.read(query.asBuffer(), FORMATS.length()).equals(FORMATS);
    }

    static ExportRequest request(Bytes query) {
        BytesReader in = new BytesReader(query);
        in.u8();
        in.text();
        return ExportRequest.decode(in.bytes());
    }
}
