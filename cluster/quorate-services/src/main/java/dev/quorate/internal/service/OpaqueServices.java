package dev.quorate.internal.service;

import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.UnknownCommand;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.types.Bytes;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.List;

/// The machine of a group of services, without their classes: for `quorate recover`. It follows
/// which vShards the group owns and which slots are locked, which no result of a service affects,
/// and has none of the data.
public final class OpaqueServices implements TransactionalStateMachine {
    /// Keeps the records of ownership, and reads saved states.
    private final ServiceMachine records = new ServiceMachine(List.of());

    /// Creates the machine of a group without data.
    public OpaqueServices() {}

    /// Whether a command is for a service.
    public static boolean isCommand(Bytes command) {
        try {
            var _ = ServiceRequest.decode(command);
            return true;
        } catch (MalformedBytes _) {
            return false;
        }
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        List<Command> emptied = new ArrayList<>();
        for (Command one : commands) {

            if (!one.command().isEmpty()
                    && !one.command().equals(EffectCommands.MARKER)
                    && !isCommand(one.command())) {
                throw new UnknownCommand("entry " + one.index() + " is not a command of a service");
            }
            emptied.add(
                    new Command(
                            one.index(),
                            one.stampMicros(),
                            Bytes.EMPTY,
                            one.rememberAs(),
                            one.forget()));
        }
        return records.apply(emptied);
    }

    @Override
    public List<Remembered> remembered() {
        return records.remembered();
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        records.restore(index, in);
    }

    @Override
    public List<VShardId> vshardsOf(Bytes command) {
        return records.vshardsOf(command);
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        return records.slotsOf(command);
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return SlotSet.NONE;
    }

    /// Nothing reads the kept rows of a replay again, so the step needs no effect here.
    @Override
    public Bytes transacting(TransactionStep step) {
        if (!step.writes().stream().allMatch(KeyUpdate::isOne)) {
            throw new UnknownCommand("a transaction has a write that is not for a service");
        }
        return Bytes.EMPTY;
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return Bytes.EMPTY;
    }

    /// Services remove a vShard with one entry, so nothing is left.
    @Override
    public Bytes removing(VShardId vshard) {
        return Bytes.EMPTY;
    }

    @Override
    public Copy copy(VShardId vshard) {
        throw new UnknownCommand(vshard + " must be copied from another group");
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        throw new UnknownCommand("a query needs the classes of its service");
    }

    @Override
    public Checkpoint checkpoint() {
        throw new UnknownCommand("a checkpoint needs the classes of the services");
    }

    @Override
    public long durableApplied() {
        return 0;
    }

    @Override
    public void destroy() {
        records.destroy();
    }

    @Override
    public void flush() {
        records.flush();
    }

    @Override
    public void close() {
        records.close();
    }
}
