package dev.quorate.internal.check;

import dev.quorate.check.CheckRecord;
import dev.quorate.check.Mismatch;
import dev.quorate.check.Repair;
import dev.quorate.internal.check.CheckMessage.Response;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compares and repairs the replicas of one group, during one term in which this node leads it, and
/// records the findings in group 0. A new leader needs nothing but those records.
public final class GroupChecker {
    /// Shortest pause before a scan that replaces a comparison of results.
    private static final long DOUBT_PAUSE_NANOS = 5_000_000_000L;

    /// The pause before a scan is also at least this many times as long as the last scan.
    private static final int DOUBT_PAUSE_FACTOR = 20;

    private final LedGroup group;
    private final CheckSchedule schedule;
    private final CheckProposals proposals;
    private final ResultComparison results;
    private ResultComparison.@Nullable Found unrecorded;
    private @Nullable StateComparison states;
    private @Nullable RepairSteps steps;
    private long backgroundNanos;
    private long scanBeganNanos;
    private long doubtDueNanos;

    /// Starts nothing before [#advance].
    public GroupChecker(LedGroup group, CheckSchedule schedule) {
        this.group = group;
        this.schedule = schedule;
        proposals = new CheckProposals(group);
        results = new ResultComparison(group, schedule.resultsNanos());
        backgroundNanos = schedule.firstNanos();
        doubtDueNanos = group.now().nanos();
    }

    /// Whether [#advance] must be called again soon.
    public boolean isBusy() {
        return readsStates() || results.isRunning() || unrecorded != null;
    }

    /// Whether the replicas are scanning or copying their states.
    public boolean readsStates() {
        return states != null || steps != null;
    }

    /// Takes a replica's response.
    public void received(NodeId from, Response response) {
        results.received(from, response);
        if (states != null) {
            states.received(from, response);
        }
        if (steps != null) {
            steps.received(from, response);
        }
    }

    /// Does what is due.
    ///
    /// @param mayScan whether a comparison of the states may begin; a repair always may
    public void advance(boolean mayScan) {
        results.advance().forEach(this::found);
        Repair repair = group.table().repair(group.id());
        if (repair == null || !repair.isRunning()) {
            steps = null;
            if (states == null && mayScan && proposals.isReady() && isDue()) {
                states = comparison(null);
            }
        } else if (repair.phase() == Repair.Phase.VERIFYING) {
            steps = null;
            if (proposals.isReady() && (states == null || !repair.equals(states.verified()))) {
                states = comparison(repair);
            }
        } else {
            states = null;
            if (steps == null || !steps.areFor(repair)) {
                steps = new RepairSteps(group, proposals, repair);
            }
            steps.advance();
        }
        recordResults();
        if (states != null) {
            advanceStates(states);
        }
    }

    private boolean isDue() {
        if (group.table().request(group.id()) > 0) {
            return true;
        }
        if (results.doubtMicros() > 0
                && group.now().nanos() - doubtDueNanos >= 0
                && results.doubtMicros() > record().last().stampMicros()) {
            return true;
        }
        if (schedule.statesNanos() == 0
                || group.now().nanos() - backgroundNanos < 0
                || group.nodes().size() == 1) {
            return false;
        }
        return group.now().wallMicros() - record().last().stampMicros()
                >= schedule.statesNanos() / 1_000;
    }

    private StateComparison comparison(@Nullable Repair verified) {
        scanBeganNanos = group.now().nanos();
        // a wrong wall clock must not cause one scan after the other
        backgroundNanos = group.now().nanos() + schedule.statesNanos();
        long request = group.table().request(group.id());
        return new StateComparison(group, proposals, request, verified);
    }

    private CheckRecord record() {
        return group.table().record(group.id());
    }

    private void found(ResultComparison.Found next) {
        CheckRecord known = withUnrecorded();
        CheckRecord after = known.withResults(next.stampMicros(), next.mismatches());
        if (!after.mismatches().equals(known.mismatches())) {
            group.report(next.mismatches());
        }
        if (!after.equals(known)) {
            List<Mismatch> earlier = unrecorded == null ? List.of() : unrecorded.mismatches();
            unrecorded =
                    new ResultComparison.Found(
                            after.differedMicros(), Mismatch.union(earlier, next.mismatches()));
        }
    }

    private CheckRecord withUnrecorded() {
        return unrecorded == null
                ? record()
                : record().withResults(unrecorded.stampMicros(), unrecorded.mismatches());
    }

    private void recordResults() {
        if (unrecorded == null) {
            return;
        }
        CheckRecord next = withUnrecorded();
        if (next.equals(record())) {
            unrecorded = null;
        } else {
            proposals.commit(group.table().recording(group.id(), next), () -> {});
        }
    }

    private void advanceStates(StateComparison running) {
        StateComparison.Ended ended = running.advance();
        if (ended == null) {
            return;
        }
        long now = group.now().nanos();
        doubtDueNanos =
                now + Math.max(DOUBT_PAUSE_NANOS, DOUBT_PAUSE_FACTOR * (now - scanBeganNanos));
        CheckTable table = group.table();
        Repair verified = running.verified();
        CheckRecord next =
                record().withStates(ended.extent(), ended.mismatches(), verified != null);
        List<MetadataEntry> changes = new ArrayList<>(List.of(table.recording(group.id(), next)));
        long request = table.request(group.id());
        if (request > 0 && request == running.request()) {
            changes.add(table.endingRequest(group.id()));
        }
        if (verified != null && verified.equals(table.repair(group.id()))) {
            changes.add(table.storing(group.id(), verified.in(Repair.Phase.DONE)));
        }
        proposals.commit(new MetadataEntry.Batch(changes), () -> states = null);
    }
}
