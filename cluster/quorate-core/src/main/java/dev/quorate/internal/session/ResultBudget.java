package dev.quorate.internal.session;

import dev.quorate.types.GroupId;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Limits the results that the groups of a node keep for retries. No result is evicted (rule R20):
/// the leader refuses new writes instead. Writes with a request id and writes of sessions have
/// separate budgets, so that neither kind blocks the other. Not thread-safe.
public final class ResultBudget {
    /// Sessions get this fraction of the budget of request ids, in addition.
    public static final int SESSION_SHARE = 4;

    /// A group with less than this is not refused because of other groups.
    private static final long GROUP_BYTES_MIN = 64 << 10;

    /// The last report of a group, and when a write was let through to expire its results.
    private record Group(KeptResults kept, long probedMicros) {}

    private static final long PROBE_MICROS = 1_000_000;

    private final Map<GroupId, Group> groups = new HashMap<>();
    private long bytesMax = Long.MAX_VALUE;
    private long sessionBytes;
    private long requestIdBytes;

    /// Creates a budget without a limit on bytes.
    public ResultBudget() {}

    /// Sets the memory for the results of writes with request ids, in all groups together.
    public void limit(long bytes) {
        bytesMax = bytes;
    }

    /// Records what a group keeps now.
    public void update(GroupId group, KeptResults kept) {
        Group last =
                kept.equals(KeptResults.NONE)
                        ? groups.remove(group)
                        : groups.put(group, new Group(kept, 0));
        KeptResults before = last == null ? KeptResults.NONE : last.kept();
        sessionBytes += kept.sessions().bytes() - before.sessions().bytes();
        requestIdBytes += kept.requestIds().bytes() - before.requestIds().bytes();
    }

    /// Why a write must wait; null if it may be proposed now.
    ///
    /// @param countMax results of sessions that one group may keep
    public @Nullable String refusal(GroupId id, SessionKey key, long countMax, long nowMicros) {
        Group group = groups.get(id);
        if (group == null) {
            return null;
        }
        KeptResults.Usage own = group.kept().like(key);
        String refusal = excess(id, key, own, countMax, nowMicros);
        // only an entry removes expired results, so one write at a time is let through for that
        if (refusal != null
                && own.firstExpiryMicros() < nowMicros
                && Math.abs(nowMicros - group.probedMicros()) > PROBE_MICROS) {
            groups.put(id, new Group(group.kept(), nowMicros));
            return null;
        }
        return refusal;
    }

    private @Nullable String excess(
            GroupId id, SessionKey key, KeptResults.Usage own, long countMax, long nowMicros) {
        if (!key.hasRequestId() && own.count() >= countMax) {
            return "%s already keeps the results of %d session writes (limits.remembered); try again later"
                    .formatted(id, own.count());
        }
        long limit = key.hasRequestId() ? bytesMax : bytesMax / SESSION_SHARE;
        long used = key.hasRequestId() ? requestIdBytes : sessionBytes;
        if (used < limit
                || own.bytes() < GROUP_BYTES_MIN
                || unexpiredBytes(key, nowMicros) < limit) {
            return null;
        }
        return "the leader of %s keeps %d MiB of results of %s; try again later, or raise limits.remembered-bytes and the heap"
                .formatted(
                        id,
                        used >> 20,
                        key.hasRequestId()
                                ? "writeOnce, which ids with a shorter life would reduce"
                                : "session writes");
    }

    /// Leaves out idle groups, which keep their expired results until their next entry.
    private long unexpiredBytes(SessionKey key, long nowMicros) {
        long bytes = 0;
        for (Group group : groups.values()) {
            KeptResults.Usage usage = group.kept().like(key);
            bytes += usage.lastExpiryMicros() < nowMicros ? 0 : usage.bytes();
        }
        return bytes;
    }
}
