package dev.quorate.internal.kvsim.cluster;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.backup.ArchiveTick;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.read.RecordedQuery;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.List;

/// A replica of the store that checks its recording after each batch: a change may leave it only if
/// the replica no longer claims to have all changes of that time. The archive itself would miss
/// such a change only if its writer failed at that moment.
public final class RecordingMachine extends StoreMachine {
    private static final StoreMachine.Sizes SIZES = new StoreMachine.Sizes(12_000, 8);
    private static final Bytes ALL =
            new RecordedQuery(new NodeId(1), 0, 0, 0, Integer.MAX_VALUE).encode();

    private final SimProgram program;
    private final GroupId group;

    public RecordingMachine(SimProgram program, GroupId group, SimEngine engine) {
        super(group, SIZES, StoreMachine.Observer.NONE, engine, KvStateMachine::new);
        this.program = program;
        this.group = group;
    }

    @Override
    public StoreMachine on(SimEngine found) {
        return new RecordingMachine(program, group, found);
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        if (!program.cluster.isHarsh()) {
            return super.apply(commands);
        }
        RecordedQuery.Page before = recorded();
        List<Bytes> results = super.apply(commands);
        RecordedQuery.Page after = recorded();
        if (after.recording() == before.recording()) {
            checkDropped(before, after);
        }
        if (after.end() > before.end()) {
            tickAtWorstTime(after, commands.getLast());
        }
        return results;
    }

    /// If the last change is not the latest, lets a copy drop the changes up to its time.
    private void tickAtWorstTime(RecordedQuery.Page page, Command last) {
        List<RowChange> changes = RowChange.list(page.rows());
        if (changes.stream().anyMatch(one -> one.micros() > changes.getLast().micros())) {
            program.count("recordings that end with a late change");
            Bytes tick = new ArchiveTick(changes.getLast().micros(), Long.MAX_VALUE).encode();
            StoredMachine copy = restarted();
            copy.apply(List.of(new Command(last.index() + 1, last.stampMicros() + 1, tick)));
            copy.close();
        }
    }

    private RecordedQuery.Page recorded() {
        return RecordedQuery.Page.decode(
                query(ALL, new StateMachine.QueryContext(0, 0, 0, Long.MAX_VALUE)));
    }

    private void checkDropped(RecordedQuery.Page before, RecordedQuery.Page after) {
        List<RowChange> had = RowChange.list(before.rows());
        long dropped =
                had.size() + after.end() - before.end() - RowChange.list(after.rows()).size();
        long latestMicros = 0;
        for (RowChange change : had.subList(0, Math.clamp(dropped, 0, had.size()))) {

            latestMicros = Math.max(latestMicros, change.micros());
        }
        if (latestMicros > after.completeAfterMicros()) {
            String finding =
                    "%s claims all changes after %d, and has dropped one of %d"
                            .formatted(group, after.completeAfterMicros(), latestMicros);
            // the lane would take an exception for a failure of the machine
            program.cluster.after(
                    0,
                    () -> {
                        throw program.cluster.unsafe(finding);
                    });
        }
    }
}
