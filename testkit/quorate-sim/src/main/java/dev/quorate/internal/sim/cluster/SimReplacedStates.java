package dev.quorate.internal.sim.cluster;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.internal.lane.ReplacedStates;
import dev.quorate.types.GroupId;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;

/// A node's copies of replaced states. A copy is durable only when it is asked for again, so a
/// crash can lose it.
public final class SimReplacedStates implements ReplacedStates {
    private record Name(GroupId group, long number) {}

    private final Set<Name> writing = new HashSet<>();
    private final Set<Name> durable = new HashSet<>();

    @Override
    public Finding keep(GroupId group, long number, Supplier<StateMachine.Checkpoint> state) {
        Name name = new Name(group, number);
        if (writing.remove(name) || durable.contains(name)) {
            durable.add(name);
            return Stage.COPIED;
        }
        state.get().close();
        writing.add(name);
        return Stage.WORKING;
    }

    boolean has(GroupId group, long number) {
        return durable.contains(new Name(group, number));
    }

    /// Number of copies, including unfinished ones.
    public int count() {
        return writing.size() + durable.size();
    }

    void crashed() {
        writing.clear();
    }
}
