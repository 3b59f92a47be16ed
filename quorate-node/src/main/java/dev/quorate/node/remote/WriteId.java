package dev.quorate.node.remote;

import dev.quorate.session.SessionKey;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.Checksums;
import dev.quorate.types.RequestId;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;

/// The identity of a client's write, equal at every attempt and on every node (rule C1).
///
/// @param high with `low`, a hash of the user and the client's own id
/// @param expiresAtMicros log time after which the write is refused
public record WriteId(long high, long low, long expiresAtMicros) {
    /// A group keeps each result until its expiry, in memory that all writers share.
    static final long LIFE_MICROS_MAX = 300_000_000;

    /// The identity of a user's write. No other user's id gives the same one.
    public static WriteId of(String user, Bytes id, long expiresAtMicros) {
        ByteBuffer hash =
                Checksums.sha256(new BytesWriter().text(user).bytes(id).finish()).asBuffer();
        return new WriteId(hash.getLong(), hash.getLong(), expiresAtMicros);
    }

    /// @throws RemoteError if the expiry is not in the next five minutes
    void requireLife(long logMicros) {
        if (expiresAtMicros > logMicros + LIFE_MICROS_MAX) {
            throw RemoteError.malformed(
                    "the expiry of the id is more than five minutes ahead: add less to the log time"
                            + " of Q.INFO, which is in microseconds");
        }
        if (expiresAtMicros < logMicros - LIFE_MICROS_MAX) {
            throw new RemoteError(
                    RemoteError.Code.INVALID,
                    "EXPIRED the expiry of the id has passed: it is a log time in microseconds,"
                            + " as that of Q.INFO");
        }
    }

    SessionKey sessionKey(VShardId vshard) {
        return new SessionKey(vshard.value(), high, low, /* sequence= */ 1, expiresAtMicros);
    }

    RequestId requestId() {
        return RequestId.expiringAt(expiresAtMicros, high, low);
    }
}
