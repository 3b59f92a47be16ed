package dev.quorate.internal.core;

import dev.quorate.internal.session.GroupEntry;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The requests in progress, by id or by another number. Open addressing with linear probing: a
/// request costs no allocation besides itself.
final class RequestTable {
    /// A backlog may have so many times the room that is free.
    private static final int BACKLOG_FACTOR = 4;

    private final ToLongFunction<Request> key;
    private final int[] backlogSizes = new int[VShardId.COUNT + 2];
    private final long[] backlogBytes = new long[VShardId.COUNT + 2];
    private @Nullable Request[] slots = new Request[64];
    private int size;
    private long payloadBytes;

    /// Creates a table by id.
    RequestTable() {
        this(Request::id);
    }

    /// Creates a table by a number that never changes and is rarely equal for two requests.
    RequestTable(ToLongFunction<Request> key) {
        this.key = key;
    }

    int size() {
        return size;
    }

    /// Total payload of the requests, in bytes.
    long payloadBytes() {
        return payloadBytes;
    }

    /// Whether another request is accepted. The first always is, however large, and requests to
    /// group 0 do not compete with client requests. As the table fills, the longest backlog is
    /// refused first (rule G1).
    boolean hasRoomFor(Request next, NodeConfig.NodeLimits limits) {
        long free = (long) limits.requestsMax() - size;
        long freeBytes = limits.requestBytesMax() - payloadBytes - next.payload().length();
        int backlog = backlogOf(next);
        return size == 0
                || next.group().equals(GroupId.METADATA)
                || (backlogSizes[backlog] < BACKLOG_FACTOR * free
                        && backlogBytes[backlog] / BACKLOG_FACTOR <= freeBytes)
                || next.leadsToRelease();
    }

    /// The session writes of each vShard are a backlog. All reads are one, and the rest another.
    private static int backlogOf(Request request) {
        if (request.entry() instanceof GroupEntry.SessionWrite write) {
            return Math.floorMod(write.key().vShard(), VShardId.COUNT);
        }
        return VShardId.COUNT + (request.kind() == Request.Kind.READ ? 1 : 0);
    }

    private void count(Request request, int sign) {
        long bytes = (long) sign * request.payload().length();
        int backlog = backlogOf(request);
        size += sign;
        payloadBytes += bytes;
        backlogSizes[backlog] += sign;
        backlogBytes[backlog] += bytes;
    }

    void add(Request request) {
        if (size * 2 >= slots.length) {
            grow();
        }
        insert(request);
        count(request, 1);
    }

    /// A request with this key.
    @Nullable Request find(long number) {
        for (int slot = home(number); ; slot = next(slot)) {
            Request request = slots[slot];
            if (request == null || key.applyAsLong(request) == number) {
                return request;
            }
        }
    }

    void remove(Request request) {
        int slot = home(key.applyAsLong(request));
        while (slots[slot] != request) {
            if (slots[slot] == null) {
                return;
            }
            slot = next(slot);
        }
        slots[slot] = null;
        count(request, -1);
        closeGap(slot);
    }

    /// Visits every request, by id; the visitor may add and remove.
    void forEach(Consumer<Request> visitor) {
        Request[] snapshot = new Request[size];
        int count = 0;
        for (Request request : slots) {
            if (request != null) {
                snapshot[count++] = request;
            }
        }
        Arrays.sort(snapshot, (a, b) -> Long.compare(a.id(), b.id()));
        for (Request request : snapshot) {
            visitor.accept(request);
        }
    }

    private void insert(Request request) {
        int slot = home(key.applyAsLong(request));
        while (slots[slot] != null) {
            slot = next(slot);
        }
        slots[slot] = request;
    }

    /// Moves later members of the probe chain into the gap (Knuth, TAOCP 3, §6.4, algorithm R).
    private void closeGap(int gap) {
        int hole = gap;
        for (int slot = next(gap); ; slot = next(slot)) {
            Request request = slots[slot];
            if (request == null) {
                return;
            }
            int home = home(key.applyAsLong(request));
            boolean mayStay =
                    hole <= slot ? hole < home && home <= slot : hole < home || home <= slot;
            if (!mayStay) {
                slots[hole] = request;
                slots[slot] = null;
                hole = slot;
            }
        }
    }

    private int home(long number) {
        return (int) ((number * 0x9E3779B97F4A7C15L) >>> 33) & (slots.length - 1);
    }

    private int next(int slot) {
        return (slot + 1) & (slots.length - 1);
    }

    private void grow() {
        @Nullable Request[] old = slots;
        slots = new Request[old.length * 2];
        for (Request request : old) {
            if (request != null) {
                insert(request);
            }
        }
    }
}
