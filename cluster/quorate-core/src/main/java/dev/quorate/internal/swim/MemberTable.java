package dev.quorate.internal.swim;

import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// All other members, by id. Only group 0 adds and removes them.
final class MemberTable {
    private final RandomGenerator random;
    private final NavigableMap<NodeId, MemberRecord> entries = new TreeMap<>();
    private final NavigableMap<NodeId, MemberRecord> suspects = new TreeMap<>();
    private final List<MemberRecord> list = new ArrayList<>();
    private int present;
    private int dead;

    MemberTable(RandomGenerator random) {
        this.random = random;
    }

    @Nullable MemberRecord get(NodeId id) {
        return entries.get(id);
    }

    void add(MemberRecord entry) {
        entries.put(entry.id(), entry);
        list.add(entry);
        present++;
    }

    void remove(NodeId id) {
        MemberRecord gone = entries.remove(id);
        if (gone != null) {
            list.remove(gone);
            suspects.remove(id);
            count(gone.state(), -1);
        }
    }

    /// Updates the counts and the suspects after a change of a member's state.
    void moved(MemberRecord entry, Liveness before) {
        count(before, -1);
        count(entry.state(), 1);
        if (entry.state() == Liveness.SUSPECT) {
            suspects.put(entry.id(), entry);
        } else {
            suspects.remove(entry.id());
        }
    }

    private void count(Liveness state, int by) {
        if (state.isPresent()) {
            present += by;
        } else if (state == Liveness.DEAD) {
            dead += by;
        }
    }

    /// Number of members that may be alive, this node included: the n of all formulas.
    int size() {
        return present + 1;
    }

    boolean hasDead() {
        return dead > 0;
    }

    /// All members, by id.
    Collection<MemberRecord> all() {
        return entries.values();
    }

    /// The suspected members, by id.
    Collection<MemberRecord> suspects() {
        return suspects.values();
    }

    /// The members with ids in `(above, upTo]`.
    Collection<MemberRecord> range(long above, long upTo) {
        if (upTo <= 0 || above >= upTo) {
            return List.of();
        }
        NodeId last = new NodeId(upTo);
        return above <= 0
                ? entries.headMap(last, true).values()
                : entries.subMap(new NodeId(above), false, last, true).values();
    }

    /// Up to `count` different members that match, at random.
    List<MemberRecord> sample(int count, Predicate<MemberRecord> wanted) {
        List<MemberRecord> candidates = new ArrayList<>(list.size());
        for (MemberRecord entry : list) {
            if (wanted.test(entry)) {
                candidates.add(entry);
            }
        }
        int taken = Math.min(count, candidates.size());
        for (int i = 0; i < taken; i++) {
            int j = i + random.nextInt(candidates.size() - i);
            MemberRecord swapped = candidates.get(i);
            candidates.set(i, candidates.get(j));
            candidates.set(j, swapped);
        }
        return candidates.subList(0, taken);
    }
}
