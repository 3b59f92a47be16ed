package dev.quorate.internal.gather;

import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.BitSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A request or reply that is being pulled, page by page.
final class Download {
    /// Without progress for this long, the pulls are taken as lost.
    private static final long RETRY_NANOS = 400_000_000;

    final NodeId peer;
    private final long call;
    private final long execution;
    private final int size;
    private final int pageBytes;
    private final TreeMap<Integer, Bytes> pages = new TreeMap<>();
    private final BitSet unasked = new BitSet();
    private final BitSet asked = new BitSet();
    private long progressNanos;

    Download(NodeId peer, CallFrame.Head head, int pageBytes) {
        this.peer = peer;
        call = head.call();
        execution = head.execution();
        size = head.size();
        this.pageBytes = pageBytes;
        unasked.set(0, Math.ceilDiv(size, pageBytes));
    }

    int size() {
        return size;
    }

    int inFlight() {
        return asked.cardinality();
    }

    /// The next pull; null if all pages are asked for.
    CallFrame.@Nullable Pull pull(long nowNanos) {
        int page = unasked.nextSetBit(0);
        if (page < 0) {
            return null;
        }
        progressNanos = asked.isEmpty() ? nowNanos : progressNanos;
        unasked.clear(page);
        asked.set(page);
        return new CallFrame.Pull(call, execution, page);
    }

    void retryIfStalled(long nowNanos) {
        if (nowNanos - progressNanos >= RETRY_NANOS) {
            unasked.or(asked);
            asked.clear();
        }
    }

    /// Takes a page.
    ///
    /// @return the content if that was the last one, otherwise null
    @Nullable Bytes add(long nowNanos, CallFrame.Page page) {
        int number = page.page();
        boolean isMissing = number >= 0 && (asked.get(number) || unasked.get(number));
        if (page.execution() != execution
                || !isMissing
                || page.content().length() != Math.min(pageBytes, size - number * pageBytes)) {
            return null;
        }
        progressNanos = nowNanos;
        asked.clear(number);
        unasked.clear(number);
        pages.put(number, page.content());
        if (!asked.isEmpty() || !unasked.isEmpty()) {
            return null;
        }
        byte[] whole = new byte[size];
        pages.forEach((position, content) -> content.copyTo(whole, position * pageBytes));
        return Bytes.wrap(whole);
    }
}
