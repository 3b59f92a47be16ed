package dev.quorate.internal.listener.client;

import dev.quorate.internal.listener.resp.Reply;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Updates the counters of a Redis listener. Thread-safe.
public final class LiveCounters {
    /// Scripts choose their own error codes, so their number and length are limited.
    private static final int ERROR_CODES_MAX = 128;

    private static final Pattern ERROR_CODE = Pattern.compile("[\\w-]{1,32}(?= )");

    public final AtomicInteger connections = new AtomicInteger();
    public final LongAdder accepted = new LongAdder();
    public final LongAdder refused = new LongAdder();
    public final LongAdder commands = new LongAdder();
    public final LongAdder writes = new LongAdder();
    public final LongAdder reads = new LongAdder();

    /// Keys that `GET` and `MGET` have found.
    public final LongAdder hits = new LongAdder();

    public final LongAdder misses = new LongAdder();
    public final LongAdder bytesIn = new LongAdder();
    public final LongAdder bytesOut = new LongAdder();
    private final LongAdder errors = new LongAdder();
    private final LongAdder moved = new LongAdder();
    private final LongAdder unknown = new LongAdder();
    private final Map<String, LongAdder> errorsByCode = new ConcurrentSkipListMap<>();
    private final LongSupplier heldBytes;

    LiveCounters(LongSupplier heldBytes) {
        this.heldBytes = heldBytes;
    }

    public void answered(Reply reply) {
        if (reply instanceof Reply.AnyError error) {
            countCode(error);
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

    private void countCode(Reply.AnyError error) {
        Matcher start = ERROR_CODE.matcher(error.text());
        String code = start.lookingAt() ? start.group() : "ERR";
        if (errorsByCode.containsKey(code) || errorsByCode.size() < ERROR_CODES_MAX) {
            errorsByCode.computeIfAbsent(code, _ -> new LongAdder()).increment();
        }
    }

    /// Adds the lines of `INFO errorstats`.
    public void addErrorCodesTo(Map<String, Object> facts) {
        errorsByCode.forEach(
                (code, count) -> facts.put("errorstat_" + code, "count=" + count.sum()));
    }

    public void resetErrorCodes() {
        errorsByCode.clear();
    }

    /// Counts the values in a reply to `GET` or `MGET`.
    public void looked(Reply reply) {
        switch (reply) {
            case Reply.Bulk _ -> hits.increment();
            case Reply.Nil _ -> misses.increment();
            case Reply.Sequence(List<Reply> values) -> values.forEach(this::looked);
            default -> {}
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
                heldBytes.getAsLong());
    }
}
