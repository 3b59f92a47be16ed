package dev.quorate.lane;

import dev.quorate.api.StateMachine;
import dev.quorate.boundary.UserCode;
import dev.quorate.check.CheckEntry;
import dev.quorate.check.ResultSpan;
import dev.quorate.raft.Entry;
import dev.quorate.session.EntryResult;
import dev.quorate.session.SessionedMachine;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The digests of one replica since its machine was opened or restored.
final class ReplicaDigests implements SessionedMachine.Observer {
    private final StateMachine machine;
    private final UserCode code;
    private final Consumer<StateDigest> opened;
    private ResultDigest results;
    private @Nullable StateDigest state;
    private long lastCompareIndex;

    /// @param opened receives each digest of the state, to compute it
    ReplicaDigests(StateMachine machine, UserCode code, Consumer<StateDigest> opened) {
        this.machine = machine;
        this.opened = opened;
        this.code = code;
        results = new ResultDigest(machine, code);
    }

    /// These entries are applied next. A replayed log may have many comparisons, of which only the
    /// last can still be running.
    void expect(List<Entry> entries) {
        for (Entry entry : entries) {
            if (CheckEntry.in(entry) instanceof CheckEntry.Compare) {
                lastCompareIndex = entry.index();
            }
        }
    }

    @Override
    public void applied(Entry entry, @Nullable EntryResult result) {
        results.add(entry, result);
        if (CheckEntry.in(entry) != null) {
            results.endSpan();
        }
        if (entry.index() == lastCompareIndex
                && CheckEntry.in(entry) instanceof CheckEntry.Compare(int version)) {
            dropState();
            state = new StateDigest(machine, code, entry.index(), entry.stampMicros(), version);
            opened.accept(state);
        }
    }

    List<ResultSpan> resultsAfter(long index) {
        return results.after(index);
    }

    /// The digest of the state at an index; null if there is none.
    @Nullable StateDigest stateAt(long index) {
        return state != null && state.index() == index ? state : null;
    }

    /// Drops all digests, because the state is replaced or closed.
    void reset() {
        dropState();
        results = new ResultDigest(machine, code);
    }

    private void dropState() {
        if (state != null) {
            state.cancel();
            state = null;
        }
    }
}
