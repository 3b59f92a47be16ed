package dev.quorate.kv.server;

import dev.quorate.kv.command.Reply;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/// Updates the counters of a Redis listener. Thread-safe.
final class LiveCounters {
    final AtomicInteger connections = new AtomicInteger();
    final LongAdder accepted = new LongAdder();
    final LongAdder refused = new LongAdder();
    final LongAdder commands = new LongAdder();
    final LongAdder writes = new LongAdder();
    final LongAdder reads = new LongAdder();
    final LongAdder bytesIn = new LongAdder();
    final LongAdder bytesOut = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final LongAdder moved = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final ClientMemory memory;

    LiveCounters(ClientMemory memory) {
        this.memory = memory;
    }

    void answered(Reply reply) {
        if (reply instanceof Reply.AnyError) {
            if (Reply.Unserved.Cause.REDIRECTED.explains(reply)) {
                moved.increment();
                return;
            }
            errors.increment();
            if (Reply.Unserved.Cause.UNKNOWN.explains(reply)) {
                unknown.increment();
            }
        }
    }

    KvCounters counters() {
        return new KvCounters(
                connections.get(),
                accepted.sum(),
                refused.sum(),
                commands.sum(),
                writes.sum(),
                reads.sum(),
                errors.sum(),
                moved.sum(),
                unknown.sum(),
                bytesIn.sum(),
                bytesOut.sum(),
                memory.usedBytes());
    }
}
