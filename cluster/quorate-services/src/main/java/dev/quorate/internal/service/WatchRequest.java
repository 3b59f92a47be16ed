package dev.quorate.internal.service;

import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// Asks the owner of a key for its changes after a position, in any epoch; answered by a
/// [WatchReply].
///
/// @param epoch with `index`, the position up to which the client has all changes
/// @param ownerEpoch the present epoch of the key's vShard in the client's routing table
/// @param waits whether the reply is delayed while there are no changes
public record WatchRequest(long epoch, long index, long ownerEpoch, boolean waits) {
    /// Removes the digits that name a history from both epochs: state machines do not have them.
    public WatchRequest {
        epoch %= WatchCursor.EPOCHS;
        ownerEpoch %= WatchCursor.EPOCHS;
    }

    /// Appends the request.
    public BytesWriter write(BytesWriter out) {
        return out.i64(epoch).i64(index).i64(ownerEpoch).u8(waits ? 1 : 0);
    }

    /// Reads what [#write] has appended.
    public static WatchRequest read(BytesReader in) {
        return new WatchRequest(in.i64(), in.i64(), in.i64(), in.below(2) == 1);
    }
}
