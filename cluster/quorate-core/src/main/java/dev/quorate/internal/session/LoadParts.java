package dev.quorate.internal.session;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Carries a piece of a moving vShard that is too large for one log entry, with its session
/// results, through several [ShardChange.Load] entries.
///
/// Each part has the form of a session result that never expires, which no client can create. So
/// every state machine stores the parts durably, includes them in snapshots, and removes them with
/// an abandoned copy. The entry with the last part loads the whole piece and removes the others.
public final class LoadParts {
    /// Expiry of a part; beyond [SessionTable#WINDOW_MICROS_MAX] from any log time.
    static final long NEVER = Long.MAX_VALUE;

    /// First half of the client id: "LoadPart" in ASCII. The second is the number of parts.
    private static final long CLIENT = 0x4C6F616450617274L;

    private LoadParts() {}

    /// Splits a piece with its results.
    ///
    /// @return each is the only result of one entry, whose piece is empty
    public static List<Remembered> split(
            VShardId vshard, Bytes piece, List<Remembered> results, int partBytes) {
        ByteBuffer whole =
                new ShardChange.Load(vshard, 0, 0, 0, piece, results).encode().asBuffer();
        int count = Math.ceilDiv(whole.remaining(), partBytes);
        List<Remembered> parts = new ArrayList<>();
        for (int number = 1; number <= count; number++) {
            parts.add(
                    new Remembered(
                            key(vshard, count, number).encode(),
                            Bytes.read(whole, Math.min(partBytes, whole.remaining()))));
        }
        return parts;
    }

    private static SessionKey key(VShardId vshard, long count, long number) {
        return new SessionKey(vshard.value(), CLIENT, count, number, NEVER);
    }

    /// Whether a kept result is a part.
    public static boolean isPart(Remembered result) {
        return result.name().length() == SessionKey.BYTES
                && SessionKey.decode(result.name()).notAfterMicros() == NEVER;
    }

    /// Whether a step of a move carries a part.
    public static boolean isPart(ShardChange change) {
        return change instanceof ShardChange.Load load
                && load.results().size() == 1
                && isPart(load.results().getFirst());
    }

    /// What an entry loads: the whole piece if it carries the last part, else its own content.
    ///
    /// @param forget receives the names of the earlier parts, which are removed from `kept`
    static ShardChange.Load joined(ShardChange.Load load, SessionTable kept, List<Bytes> forget) {
        if (!isPart(load)) {
            return load;
        }
        Remembered last = load.results().getFirst();
        SessionKey key = SessionKey.decode(last.name());
        long count = key.clientLow();
        if (key.sequence() < count) {
            return load;
        }
        List<Bytes> parts = new ArrayList<>();
        for (long number = 1; number < count; number++) {
            SessionKey earlier = key(load.vshard(), count, number);
            parts.add(kept.take(earlier));
            forget.add(earlier.encode());
        }
        parts.add(last.result());
        ByteBuffer whole = ByteBuffer.allocate(parts.stream().mapToInt(Bytes::length).sum());
        parts.forEach(part -> part.writeTo(whole));
        return (ShardChange.Load) ShardChange.decode(Bytes.wrap(whole.array()));
    }
}
