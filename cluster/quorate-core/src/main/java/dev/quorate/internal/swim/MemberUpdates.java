package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// The queue of updates to send (SWIM, "Infection-Style Dissemination"): at most one per member.
/// Updates that were sent least often come first, and the newest among equals.
final class MemberUpdates {
    private record Queued(int sent, long age, MemberUpdate update) {}

    private static final Comparator<Queued> URGENCY =
            Comparator.comparingInt(Queued::sent)
                    .thenComparing(Comparator.comparingLong(Queued::age).reversed());

    private final Map<NodeId, Queued> byMember = new TreeMap<>();
    private final TreeSet<Queued> queue = new TreeSet<>(URGENCY);
    private long added;

    /// Adds an update; replaces an earlier one about the same member.
    void add(MemberUpdate update) {
        forget(update.about());
        put(new Queued(0, added++, update));
    }

    void forget(NodeId member) {
        Queued old = byMember.remove(member);
        if (old != null) {
            queue.remove(old);
        }
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    boolean contains(NodeId member) {
        return byMember.containsKey(member);
    }

    /// Takes the most urgent updates for one packet.
    ///
    /// @param room number of updates that fit
    /// @param sendsMax number of packets after which an update is dropped
    /// @param except excludes updates about this member, which are added separately; null for none
    List<MemberUpdate> take(int room, int sendsMax, @Nullable NodeId except) {
        if (queue.isEmpty() || room <= 0) {
            return List.of();
        }
        List<Queued> taken = new ArrayList<>();
        for (Queued waiting : queue) {
            if (taken.size() == room) {
                break;
            }
            if (!waiting.update().about().equals(except)) {
                taken.add(waiting);
            }
        }
        List<MemberUpdate> updates = new ArrayList<>(taken.size());
        for (Queued waiting : taken) {
            updates.add(waiting.update());
            forget(waiting.update().about());
            if (waiting.sent() + 1 < sendsMax) {
                put(new Queued(waiting.sent() + 1, waiting.age(), waiting.update()));
            }
        }
        return List.copyOf(updates);
    }

    private void put(Queued waiting) {
        byMember.put(waiting.update().about(), waiting);
        queue.add(waiting);
    }
}
