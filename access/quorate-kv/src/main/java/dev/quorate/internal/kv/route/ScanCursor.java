package dev.quorate.internal.kv.route;

import dev.quorate.internal.kv.command.KeyPage;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;

/// Position of a `SCAN`: after the key with this mark in a vShard.
///
/// The number contains the whole position, so every node can continue from it, also after restarts.
/// It is below 2^53, because some clients convert it to a floating-point number.
///
/// @param mark see [KeyPage#mark]; 0 for the start of the vShard
public record ScanCursor(int vshard, long mark) {
    public static ScanCursor parse(Bytes text) throws RefusedException {
        long number;
        try {
            number = Long.parseUnsignedLong(text.toUtf8());
        } catch (NumberFormatException e) {
            throw RefusedException.because("ERR invalid cursor");
        }
        // a number that was never returned may have any result, in Redis too
        int vshard = (int) Math.min(VShardId.COUNT, number >>> KeyPage.MARK_BITS);
        return new ScanCursor(vshard, number & (1L << KeyPage.MARK_BITS) - 1);
    }

    /// The number for the client; `0` is the start, and after the last key the end.
    @Override
    public String toString() {
        return vshard >= VShardId.COUNT
                ? "0"
                : Long.toString(((long) vshard << KeyPage.MARK_BITS) + mark);
    }
}
