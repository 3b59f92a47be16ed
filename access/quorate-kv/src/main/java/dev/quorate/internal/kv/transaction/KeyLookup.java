package dev.quorate.internal.kv.transaction;

import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.StringPages;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.GatherOperation;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardSet;
import java.util.List;

/// Looks up a list of keys in the view of one group, on a query thread.
public final class KeyLookup {
    /// In [Found#values]: a key that does not exist, or, if values are wanted, is no string.
    static final int ABSENT = 0;

    /// In [Found#values]: a key that exists. Its value follows if values are wanted.
    static final int PRESENT = 1;

    private static final int CHECKED_TOGETHER = 256;

    /// Longest value; a reply must also fit the memory of a query.
    private static final int VALUE_BYTES_MAX = 8 << 20;

    /// The operation, for the vShards of one group.
    public static final GatherOperation<FrozenRows, Request, Found> OPERATION =
            GatherOperation.of(
                    "quorate.kv.lookup",
                    FrozenRows.class,
                    Formats.of(
                            (out, asked) ->
                                    out.i64(asked.expiredMicros())
                                            .u8(asked.wantsValues() ? 1 : 0)
                                            .i32(asked.pageBytes())
                                            .list(asked.keys()),
                            in -> new Request(in.i64(), in.below(2) == 1, in.i32(), in.list())),
                    Formats.of(
                            (out, found) ->
                                    out.i64(found.firstExpiryMicros())
                                            .i32(found.keys())
                                            .i32(found.present())
                                            .bytes(found.values()),
                            in -> new Found(in.i64(), in.i32(), in.i32(), in.bytes())),
                    KeyLookup::lookUp,
                    (_, _, _) -> {
                        throw new IllegalArgumentException("a lookup reads one group");
                    });

    /// The keys to look up.
    ///
    /// @param expiredMicros keys that expire by this log time do not exist
    /// @param pageBytes the reply ends when it has this size
    public record Request(
            long expiredMicros, boolean wantsValues, int pageBytes, List<Bytes> keys) {}

    /// The reply.
    ///
    /// @param firstExpiryMicros of the keys that are [#PRESENT]
    /// @param keys how many were looked up, from the first on; they end before a value that is too
    ///   long
    /// @param present how many of these are [#PRESENT]
    public record Found(long firstExpiryMicros, int keys, int present, Bytes values) {
        /// The size of the values themselves, if they were wanted.
        long valueBytes() {
            return values.length() - keys - (long) Integer.BYTES * present;
        }
    }

    private KeyLookup() {}

    private static Found lookUp(FrozenRows frozen, VShardSet mask, Request asked, Budget budget) {
        long bytesMax = Math.min(VALUE_BYTES_MAX, budget.bytesMax() / 8);
        long pageBytes = Math.min(asked.pageBytes(), bytesMax);
        BytesWriter out = new BytesWriter();
        long firstExpiryMicros = Cell.NEVER;
        int present = 0;
        int i = 0;
        for (; i < asked.keys().size() && out.length() < pageBytes; i++) {
            if (i % CHECKED_TOGETHER == 0) {
                budget.check();
            }
            Bytes row = frozen.view().get(frozen.rows().data(asked.keys().get(i)));
            Cell cell = row == null ? null : Cell.decode(row);
            if (cell == null
                    || !cell.liveAt(asked.expiredMicros())
                    || (asked.wantsValues() && Cell.isNoString(cell))) {
                out.u8(ABSENT);
                continue;
            }
            if (!asked.wantsValues()) {
                out.u8(PRESENT);
            } else if (cell.length() <= bytesMax) {
                out.u8(PRESENT).bytes(valueOf(frozen, asked.keys().get(i), cell));
            } else {
                break;
            }
            present++;
            firstExpiryMicros = Math.min(firstExpiryMicros, cell.expiryMicros());
        }
        return new Found(firstExpiryMicros, i, present, out.finish());
    }

    private static Bytes valueOf(FrozenRows frozen, Bytes key, Cell string) {
        return string.isPaged()
                ? Bytes.wrap(
                        new StringPages(frozen.view(), frozen.rows(), key, string)
                                .read(0, string.length()))
                : string.value();
    }
}
