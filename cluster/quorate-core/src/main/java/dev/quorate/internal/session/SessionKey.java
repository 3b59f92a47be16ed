package dev.quorate.internal.session;

import dev.quorate.internal.transaction.Attempt;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.RequestId;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;

/// Identity of a session write, the same at every attempt.
///
/// @param vShard the virtual shard of the write, so that its result can move with the shard;
///   [#NO_VSHARD] for a group that owns none
/// @param clientHigh first half of the client's random 128-bit id
/// @param clientLow second half
/// @param sequence the client's number of the write, one per write
/// @param notAfterMicros log time after which the write is refused; chosen at the first attempt and
///   not changed at later ones
public record SessionKey(
        int vShard, long clientHigh, long clientLow, long sequence, long notAfterMicros) {
    /// For groups that own no virtual shard.
    public static final int NO_VSHARD = -1;

    /// Length of [#encode()].
    public static final int BYTES = 4 + 8 + 8 + 8 + 8;

    /// The highest number of a write in a series.
    public static final long NUMBER_MAX = (1L << 62) - 1;

    /// Added to the number of a write in a series; no session counts that far.
    private static final long IN_SERIES = 1L << 62;

    /// The sequences from here to half of it hold the digest of a request. They lie between those
    /// of fences and of decisions.
    private static final long BOUND = -IN_SERIES;

    /// Stands in a checked write that has no session.
    static final SessionKey NONE = new SessionKey(NO_VSHARD, 0, 0, 0, 0);

    /// The key of a write whose result the client frees with an [Acknowledgement].
    ///
    /// @param number from 1 to [#NUMBER_MAX]
    public static SessionKey inSeries(
            VShardId shard, long seriesHigh, long seriesLow, long number, long notAfterMicros) {
        return new SessionKey(
                shard.value(), seriesHigh, seriesLow, IN_SERIES + number, notAfterMicros);
    }

    /// The key of a fence, which refuses the writes of a series up to a number (rule C7).
    static SessionKey ofFence(int vShard, Acknowledgement upTo, long notAfterMicros) {
        return new SessionKey(
                vShard,
                upTo.seriesHigh(),
                upTo.seriesLow(),
                -(IN_SERIES + upTo.upTo()),
                notAfterMicros);
    }

    /// Whether the key is from [#inSeries].
    boolean isInSeries() {
        return sequence > IN_SERIES;
    }

    /// Whether the key is from [#ofFence].
    boolean isFence() {
        return sequence < -IN_SERIES;
    }

    /// The number of a write in a series, or the last one that a fence refuses.
    long number() {
        return Math.abs(sequence) - IN_SERIES;
    }

    /// The key of a write that any client may repeat with this id.
    public static SessionKey of(RequestId id, VShardId shard) {
        return new SessionKey(
                shard.value(), id.high(), id.low(), /* sequence= */ 0, id.expiresAtMicros());
    }

    /// The key of a write with an idempotency key, whose result lasts as that of a [RequestId].
    ///
    /// @param scope such as the name of a service, and the key that is written
    public static SessionKey ofIdempotencyKey(
            VShardId shard, List<String> scope, String idempotencyKey, long nowMicros) {
        BytesWriter name = new BytesWriter().text(idempotencyKey);
        scope.forEach(name::text);
        ByteBuffer hash = Checksums.sha256(name.finish()).asBuffer();
        return new SessionKey(
                shard.value(),
                hash.getLong(),
                hash.getLong(),
                /* sequence= */ 0,
                nowMicros + RequestId.VALID_MICROS);
    }

    /// This key of a [RequestId] or an idempotency key for one request only. A write with another
    /// digest is refused while the result is kept. Needs cluster version 8.
    public SessionKey boundTo(long digest) {
        return new SessionKey(
                vShard, clientHigh, clientLow, BOUND + (digest >>> 3), notAfterMicros);
    }

    /// Whether the key is from [#boundTo].
    public boolean isBound() {
        return unbound(sequence) != sequence;
    }

    /// A sequence without the digest of a request.
    static long unbound(long sequence) {
        return sequence >= BOUND && sequence < BOUND / 2 ? 0 : sequence;
    }

    /// The key without the time limit: an attempt with another time limit is still the same write.
    public SessionKey identity() {
        return new SessionKey(vShard, clientHigh, clientLow, unbound(sequence), 0);
    }

    /// The key under which the home of an attempt keeps its decision (rule R28).
    public static SessionKey ofDecision(Attempt attempt) {
        return new SessionKey(
                attempt.home().value(),
                attempt.id(),
                attempt.coordinator().value(),
                /* sequence= */ -1,
                attempt.limitMicros());
    }

    /// Whether the key is that of a [RequestId]; sessions count their writes from 1.
    public boolean hasRequestId() {
        return unbound(sequence) == 0;
    }

    /// Encodes the key as the name under which a state machine keeps the result.
    public Bytes encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        writeTo(out);
        return Bytes.wrap(out.array());
    }

    void writeTo(ByteBuffer out) {
        out.putInt(vShard).putLong(clientHigh).putLong(clientLow).putLong(sequence);
        out.putLong(notAfterMicros);
    }

    /// Reads what [#encode()] wrote.
    ///
    /// @throws IllegalArgumentException if it is not a key
    public static SessionKey decode(Bytes encoded) {
        if (encoded.length() != BYTES) {
            throw new IllegalArgumentException(
                    "invalid session key of " + encoded.length() + " bytes");
        }
        return read(encoded.asBuffer().order(ByteOrder.LITTLE_ENDIAN));
    }

    static SessionKey read(ByteBuffer in) {
        return new SessionKey(in.getInt(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }
}
