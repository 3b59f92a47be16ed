package dev.quorate.internal.kvsim.plainport;

import dev.quorate.internal.kvsim.cluster.SimProgram;
import dev.quorate.internal.kvsim.redis.RedisCall;
import dev.quorate.internal.transaction.TransactionLimits;
import dev.quorate.internal.types.Limits;
import java.util.ArrayList;
import java.util.List;

/// Pads a few of the numbers that clients write, until their requests and replies are large. The
/// history has the plain numbers, so the usual model applies.
final class LargeValues {
    /// Commits are staged in parts that fit an entry of the simulated journal.
    static final TransactionLimits LIMITS = withCommitsOf(90 << 10);

    private static final String PADDING = ".".repeat(Limits.SMALL_REQUEST_BYTES_MAX);

    private final SimProgram program;
    private final boolean padsStrings;
    private int left = 2;

    LargeValues(SimProgram program) {
        this.program = program;
        padsStrings = program.random.nextBoolean();
    }

    private static TransactionLimits withCommitsOf(int bytes) {
        TransactionLimits usual = TransactionLimits.DEFAULT;
        return new TransactionLimits(
                usual.batchMax(),
                usual.firstReadBytesMax(),
                bytes,
                usual.writeBytesMax(),
                usual.keptBytesMax(),
                usual.probeNanos(),
                usual.requestNanos(),
                usual.graceNanos());
    }

    /// Whether a pattern of `CrossSlotMix` may be used. Copies would multiply until replies exceed
    /// their limit, and a padded string is no number.
    boolean allows(String pattern) {
        return !pattern.contains("copy")
                && !(padsStrings && (pattern.contains("incrby") || pattern.contains("eval")));
    }

    /// The call as it is sent.
    RedisCall padded(RedisCall call) {
        return new RedisCall(
                call.kind(), call.vshard(), call.commands().stream().map(this::padded).toList());
    }

    private List<String> padded(List<String> words) {
        String name = words.getFirst();
        boolean writesValue =
                name.equals("rpush") || (padsStrings && name.matches("set|mset|msetnx"));
        if (!writesValue || left == 0 || !program.random.chance(0.3)) {
            return words;
        }
        List<String> longer = new ArrayList<>(words);
        left--;
        longer.set(2, words.get(2) + PADDING);
        return longer;
    }

    /// The reply without padding, which must be whole.
    String plain(String reply) {
        if (reply.startsWith("-")) {
            return reply;
        }
        StringBuilder plain = new StringBuilder();
        int at = 0;
        for (int dot = reply.indexOf('.'); dot >= 0; dot = reply.indexOf('.', at)) {
            if (!reply.startsWith(PADDING, dot)) {
                throw program.cluster.unsafe("a large value is cut off");
            }
            program.count("large replies");
            plain.append(reply, at, dot);
            at = dot + PADDING.length();
        }
        return plain.append(reply, at, reply.length()).toString();
    }
}
