package dev.quorate.internal.kv.server;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.NamedScripts;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.kv.route.ShardPlan;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.listener.client.PendingAnswer;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Pipelined writes to one slot that are sent as one log entry.
final class WriteBatch {
    private static final long BYTES_MAX = 1 << 20;

    /// Subscribers get the messages of an entry from a history of limited size.
    private static final long MESSAGE_BYTES_MAX = 32 << 10;

    /// Upper bound of what the encoding adds to each argument.
    private static final int ARGUMENT_BYTES = 16;

    private final List<ShardPlan.Write> writes = new ArrayList<>(1);
    private final Set<Bytes> scripts = new HashSet<>();
    private long bytes;

    /// Adds a write, unless it needs another entry than the earlier ones.
    boolean add(ShardPlan.Write next, PendingAnswer request) {
        // the others contain more than the request: earlier commands, or the text of a script
        boolean isPlain =
                !(next.write() instanceof KvWrite.Transaction
                        || next.write() instanceof KvWrite.RunScript);
        bytes +=
                isPlain
                        ? request.requestBytes() + (long) ARGUMENT_BYTES * request.request().size()
                        : WriteCodec.encode(NamedScripts.withoutTexts(next.write())).length()
                                + newTextBytes(next.write());
        return (writes.isEmpty() || fits(writes.getFirst(), next)) && writes.add(next);
    }

    /// The entry has the text of each script once, if its vShard does not keep them.
    private long newTextBytes(KvWrite write) {
        long sum = 0;
        for (ScriptCall call : NamedScripts.callsOf(write)) {
            if (call.mode() == ScriptCall.ScriptMode.KEEP && scripts.add(call.digest())) {
                sum += call.script().length();
            }
        }
        return sum;
    }

    private boolean fits(ShardPlan.Write first, ShardPlan.Write next) {
        boolean isMessage = ShardRoute.isMessage(first.write());
        return first.slot() == next.slot()
                && isMessage == ShardRoute.isMessage(next.write())
                && bytes <= (isMessage ? MESSAGE_BYTES_MAX : BYTES_MAX);
    }

    /// The content of the entry.
    KvWrite entry() {
        List<KvWrite> all = writes.stream().map(ShardPlan.Write::write).toList();
        return new KvWrite.Batch(all);
    }
}
