package dev.quorate.internal.lane;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.check.CheckEntry;
import dev.quorate.internal.check.ResultSpan;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.session.EntryResult;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.session.SessionedMachine;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The digests of one replica since its machine was opened or restored.
final class ReplicaDigests implements SessionedMachine.Observer {
    private final StateMachine machine;
    private final UserCode code;
    private final HeldViews views;
    private ResultDigest results;
    private @Nullable StateDigest state;
    private long lastCompareIndex;

    ReplicaDigests(StateMachine machine, UserCode code, HeldViews views) {
        this.machine = machine;
        this.views = views;
        this.code = code;
        results = new ResultDigest(machine, code);
    }

    /// These entries are applied next. A replayed log may have many comparisons, of which only the
    /// last can still be running.
    void expect(List<Entry> entries) {
        for (Entry entry : entries) {
            if (GroupEntry.checkIn(entry) instanceof CheckEntry.Compare) {
                lastCompareIndex = entry.index();
            }
        }
    }

    @Override
    public void applied(Entry entry, @Nullable GroupEntry content, @Nullable EntryResult result) {
        results.add(entry, content, result);
        if (content instanceof GroupEntry.Check) {
            results.endSpan();
        }
        if (entry.index() == lastCompareIndex
                && content instanceof GroupEntry.Check(CheckEntry.Compare(int version))) {
            state =
                    views.open(
                            StateDigest.KIND,
                            entry.index(),
                            () ->
                                    new StateDigest(
                                            machine,
                                            code,
                                            entry.index(),
                                            entry.stampMicros(),
                                            version));
        }
    }

    List<ResultSpan> resultsAfter(long index) {
        return results.after(index);
    }

    /// The digest of the state at an index; null if there is none. Renews the lease of its view.
    @Nullable StateDigest stateAt(long index) {
        var _ = views.use(StateDigest.KIND, index);
        return state != null && state.index() == index ? state : null;
    }

    /// Drops all digests, because the state is replaced or closed.
    void reset() {
        views.release(StateDigest.KIND);
        state = null;
        results = new ResultDigest(machine, code);
    }
}
