package dev.quorate.internal.rows.fetch;

import dev.quorate.internal.rows.transfer.RowQuery;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.List;

/// The query for a key that a request is known to use.
///
/// @param encoded the query, as it is sent
public record KeyRead(RowQuery.Key query, SlotBytes encoded) {
    /// Room in the replies for one request, and for one key. Larger values take another round trip.
    private static final int REPLY_BYTES = 256 << 10;

    private static final int KEY_BYTES = 8 << 10;

    public static KeyRead of(Bytes key, int bytesMax, List<Bytes> names) {
        RowQuery.Key query = new RowQuery.Key(KeySlot.of(key.toByteArray()), key, bytesMax, names);
        return new KeyRead(query, new SlotBytes(query.slot(), query.encode()));
    }

    /// The room for each of some keys.
    public static int share(int keys) {
        return Math.clamp(REPLY_BYTES / keys, 128, KEY_BYTES);
    }
}
