package dev.quorate.internal.sim.invariant;

import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.types.GroupId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// What the simulator recorded of one node: its replicas, creations and removals in progress, and
/// journal writes in flight.
public final class NodeFacts {
    /// A replica on the node, with the record that its actions are checked against.
    public record Hosted(ReplicaRecord record, ReplicaFacts facts, GroupChecks checks) {}

    private record Write(long ticket, GroupChecks by) {}

    // accessed at every step, so a hash map; iterate over a sorted copy only
    private final Map<GroupId, Hosted> hosted = new HashMap<>();
    private final TreeMap<Long, Hosted> creations = new TreeMap<>();
    private final TreeMap<Long, GroupId> ends = new TreeMap<>();
    private final ArrayDeque<Write> writes = new ArrayDeque<>();
    private final Set<GroupId> mayHalt = new TreeSet<>();
    private long lastTicket;

    /// Whether durable data may be missing without any sign of it.
    public boolean mayLackData;

    // ---- replicas ------------------------------------------------------------------------------

    public @Nullable Hosted hosted(GroupId group) {
        return hosted.get(group);
    }

    /// All replicas on the node, by group.
    public SortedMap<GroupId, Hosted> all() {
        return new TreeMap<>(hosted);
    }

    public boolean isEnding(GroupId group) {
        return ends.containsValue(group);
    }

    /// Replaces everything by the replicas that were found at a start.
    public void replaceAll(List<Hosted> replicas) {
        clear();
        replicas.forEach(this::host);
    }

    /// Removes everything.
    public void clear() {
        hosted.clear();
        creations.clear();
        ends.clear();
        writes.clear();
        lastTicket = 0;
    }

    public void quarantined(GroupId group) {
        hosted.remove(group);
    }

    /// Allows the node's replica of the group to halt, because it gets forged messages.
    public void expectHalt(GroupId group) {
        mayHalt.add(group);
    }

    public boolean mayHalt(GroupId group) {
        return mayHalt.contains(group);
    }

    private void host(Hosted replica) {
        hosted.put(replica.record().group(), replica);
    }

    // ---- writes in flight ----------------------------------------------------------------------

    /// Records the next ticket.
    ///
    /// @return the previous ticket
    public long ticket(long ticket) {
        long before = lastTicket;
        lastTicket = ticket;
        return before;
    }

    public void writes(long ticket, GroupChecks by) {
        writes.add(new Write(ticket, by));
    }

    public void creates(long ticket, Hosted replica) {
        creations.put(ticket, replica);
    }

    public void destroys(long ticket, GroupId group) {
        ends.put(ticket, group);
    }

    /// Completes all writes up to a ticket.
    ///
    /// @return the replicas that were removed by these writes
    public List<Hosted> persisted(long ticket) {
        for (Write next = writes.peek();
                next != null && next.ticket() <= ticket;
                next = writes.peek()) {
            writes.remove();
            next.by().persisted(ticket);
        }
        if (ends.isEmpty() && creations.isEmpty()) {
            return List.of();
        }
        List<Hosted> gone = new ArrayList<>();
        Map<Long, GroupId> ended = ends.headMap(ticket, true);
        for (GroupId group : ended.values()) {
            Hosted replica = hosted.remove(group);
            if (replica != null) {
                gone.add(replica);
            }
        }
        ended.clear();
        Map<Long, Hosted> created = creations.headMap(ticket, true);
        created.values().forEach(this::host);
        created.clear();
        return List.copyOf(gone);
    }
}
