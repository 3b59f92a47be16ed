package dev.quorate.internal.remote;

import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import dev.quorate.types.RequestId;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The identity of a client's write, equal at every attempt and on every node (rule C1).
///
/// @param high with `low`, a hash of the user and the client's own id
/// @param number in the series with this id, whose results the client acknowledges; otherwise 0
/// @param expiresAtMicros log time after which the write is refused
/// @param sender the client whose share of the memory the result takes (rule C12)
public record WriteId(long high, long low, long number, long expiresAtMicros, String sender) {
    /// The highest number in a series.
    public static final long NUMBER_MAX = SessionKey.NUMBER_MAX;

    /// The ids of `quorate-client`: one UUID per client, and a counter.
    private static final Pattern OF_CLIENT = Pattern.compile("([0-9a-f-]{36})-[0-9]+");

    /// A group keeps each result until its expiry, in memory that all writers share.
    static final long LIFE_MICROS_MAX = 300_000_000;

    /// All writes of a series have one id, whose hash is worth keeping.
    private static final AtomicReferenceArray<@Nullable Origin> RECENT =
            new AtomicReferenceArray<>(256);

    private static final int RECENT_BYTES_MAX = 64;

    /// What follows from a user and its id.
    ///
    /// @param client null unless the id names one
    private record Origin(String user, Bytes id, long high, long low, @Nullable String client) {
        static Origin of(String user, Bytes id) {
            ByteBuffer hash =
                    Checksums.sha256(new BytesWriter().text(user).bytes(id).finish()).asBuffer();
            Matcher client = OF_CLIENT.matcher(id.toUtf8());
            return new Origin(
                    user,
                    id,
                    hash.getLong(),
                    hash.getLong(),
                    client.matches() ? user + " " + client.group(1) : null);
        }
    }

    /// The identity of a user's write. No other user's id gives the same one.
    ///
    /// @param connection the sender, unless the id names one
    public static WriteId of(
            String user, Bytes id, long number, long expiresAtMicros, long connection) {
        int place = Math.floorMod(id.hashCode(), RECENT.length());
        Origin origin = RECENT.get(place);
        if (origin == null || !origin.id.equals(id) || !origin.user.equals(user)) {
            origin = Origin.of(user, id);
            if (number != 0 && id.length() <= RECENT_BYTES_MAX) {
                RECENT.set(place, origin);
            }
        }
        String sender = origin.client == null ? Long.toString(connection) : origin.client;
        return new WriteId(origin.high, origin.low, number, expiresAtMicros, sender);
    }

    /// Clients retry on another node if the sentence has the words "the expiry of the id".
    ///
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

    /// The sender, for the lane that runs the write.
    EntityRequest.Caller caller() {
        return new EntityRequest.Caller(idOf(sender));
    }

    /// The id of a sender among the callers of a lane; those of nodes are small.
    static long idOf(String sender) {
        return (1L << 62) + sender.hashCode();
    }

    /// The id for the reads on a connection to a node.
    static long idOf(NodeId node, long connection) {
        return (1L << 61) + (node.value() << 32) + (int) connection;
    }

    SessionKey sessionKey(VShardId vshard) {
        return number == 0
                ? new SessionKey(vshard.value(), high, low, /* sequence= */ 1, expiresAtMicros)
                : SessionKey.inSeries(vshard, high, low, number, expiresAtMicros);
    }

    /// The key under which a transaction keeps its result in the vShard of its first key.
    SessionKey transactionKey(VShardId home) {
        return number == 0
                ? SessionKey.of(RequestId.expiringAt(expiresAtMicros, high, low), home)
                : sessionKey(home);
    }
}
