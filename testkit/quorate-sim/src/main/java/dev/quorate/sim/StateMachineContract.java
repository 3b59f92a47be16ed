package dev.quorate.sim;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.function.Supplier;

/// Checks that a state machine keeps the contract of [StateMachine], on which the safety of its
/// data depends. For unit tests.
///
/// ```java
/// @Test
/// void machineKeepsItsContract() {
///     StateMachineContract.check(() -> newFactoryWithAnEmptyDirectory(), sampleCommands);
/// }
/// ```
public final class StateMachineContract {
    private static final GroupId GROUP = new GroupId(1);
    private static final Bytes NAME = Bytes.utf8("a kept result");

    private final Supplier<? extends StateMachineFactory> nodes;
    private final List<Command> commands;

    private StateMachineContract(
            Supplier<? extends StateMachineFactory> nodes, List<Command> commands) {
        this.nodes = nodes;
        this.commands = commands;
    }

    /// Checks determinism, snapshots, durability, kept results and removal. For a
    /// [dev.quorate.api.ShardedStateMachine], such as that of a `RowEngine`, it moves the vShards
    /// of the commands while these continue, and exports and restores them. For a
    /// [dev.quorate.api.TransactionalStateMachine] it checks its steps, and that locks stop its
    /// timers.
    ///
    /// @param nodes each call returns the factory of another node, with storage of its own
    /// @param commands some valid commands; the more different ones, the more is checked
    /// @throws AssertionError with what was violated, and at which command
    public static void check(Supplier<? extends StateMachineFactory> nodes, List<Bytes> commands) {
        check(nodes, commands, List.of());
    }

    /// Also checks that the machine's [dev.quorate.api.MaskedReader] obeys masks, and that its
    /// views never change.
    ///
    /// @param snapshotQueries some queries of the reader, whose replies the commands change
    public static void check(
            Supplier<? extends StateMachineFactory> nodes,
            List<Bytes> commands,
            List<Bytes> snapshotQueries) {
        if (commands.size() < 2) {
            throw new IllegalArgumentException("at least two commands are needed");
        }
        List<Command> numbered = new ArrayList<>();
        for (int i = 0; i < commands.size(); i++) {
            // with gaps, as where the log holds entries of the library's own
            long index = 2L * i + 1;
            numbered.add(new Command(index, 1_000_000 * index, commands.get(i)));
        }
        StateMachineContract contract = new StateMachineContract(nodes, numbered);
        contract.batchesDoNotMatter();
        contract.snapshotsAreCompleteAndFrozen();
        contract.flushedStateSurvives();
        contract.aReopenedMachineEndsAtItsIndex();
        contract.resultsAreKept();
        contract.nothingRemainsAfterARemoval();
        new MoveContract(() -> nodes.get().open(GROUP), numbered).check();
        new TransactionContract(() -> nodes.get().open(GROUP), numbered).check(snapshotQueries);
    }

    private void batchesDoNotMatter() {
        StateMachine together = nodes.get().open(GROUP);
        StateMachine single = nodes.get().open(GROUP);
        List<Bytes> results = apply(together, commands);
        for (int i = 0; i < commands.size(); i++) {
            Bytes result = apply(single, commands.subList(i, i + 1)).getFirst();
            require(
                    result.equals(results.get(i)),
                    "command %d has another result when it is applied alone".formatted(i));
        }
        require(
                Arrays.equals(snapshot(together), snapshot(single)),
                "equal commands have led to different snapshots: the state or its encoding depends"
                        + " on something else, such as a clock or the order of a hash map");
        close(together, single);
    }

    private void snapshotsAreCompleteAndFrozen() {
        int half = commands.size() / 2;
        StateMachine source = nodes.get().open(GROUP);
        apply(source, commands.subList(0, half));
        Checkpoint checkpoint = source.checkpoint();
        List<Bytes> expected = apply(source, commands.subList(half, commands.size()));
        byte[] written = written(checkpoint);

        StateMachine copy = nodes.get().open(GROUP);
        // what was there before must be gone afterwards
        apply(copy, commands);
        long index = commands.get(half).index() - 1;
        copy.restore(index, new ByteArrayInputStream(written)::read);
        require(
                copy.durableApplied() == index || copy.durableApplied() == 0,
                "after restore(%d, ...) durableApplied() is %d"
                        .formatted(index, copy.durableApplied()));
        List<Bytes> results = apply(copy, commands.subList(half, commands.size()));
        require(
                results.equals(expected) && Arrays.equals(snapshot(copy), snapshot(source)),
                "a machine restored from a snapshot differs from the one that it was taken of: the"
                        + " snapshot is incomplete, or contains later commands");
        close(source, copy);
    }

    private void flushedStateSurvives() {
        int half = commands.size() / 2;
        StateMachineFactory node = nodes.get();
        StateMachine first = node.open(GROUP);
        require(first.durableApplied() == 0, "a new machine has durableApplied() > 0");
        apply(first, commands.subList(0, half));
        first.flush();
        long flushed = first.durableApplied();
        long last = commands.get(half - 1).index();
        require(
                flushed == last || flushed == 0,
                "after a flush durableApplied() is %d instead of %d, or 0 if nothing is durable"
                        .formatted(flushed, last));
        apply(first, commands.subList(half, commands.size()));
        byte[] expected = snapshot(first);
        first.close();

        StateMachine again = node.open(GROUP);
        long kept = again.durableApplied();
        require(
                kept >= flushed && kept <= commands.getLast().index(),
                "%d was flushed, and a reopened machine has %d".formatted(flushed, kept));
        apply(again, commands.stream().filter(command -> command.index() > kept).toList());
        require(
                Arrays.equals(snapshot(again), expected),
                "a reopened machine differs after the commands after its durableApplied(): state"
                        + " and index are not one durable unit");
        close(again);
    }

    /// Without a snapshot before the end, which may make the state durable.
    private void aReopenedMachineEndsAtItsIndex() {
        StateMachineFactory node = nodes.get();
        StateMachine first = node.open(GROUP);
        apply(first, commands);
        first.close();
        StateMachine again = node.open(GROUP);
        StateMachine expected = nodes.get().open(GROUP);
        apply(
                expected,
                commands.stream().filter(one -> one.index() <= again.durableApplied()).toList());
        require(
                Arrays.equals(snapshot(again), snapshot(expected)),
                "a reopened machine has the effects of commands after its durableApplied(): state"
                    + " and index are not one durable unit. A RowEngine must keep nothing without a"
                    + " commit");
        close(again, expected);
    }

    private void resultsAreKept() {
        Command plain = commands.getFirst();
        Command kept =
                new Command(plain.index(), plain.stampMicros(), plain.command(), NAME, List.of());
        StateMachine source = nodes.get().open(GROUP);
        Remembered row = new Remembered(NAME, apply(source, List.of(kept)).getFirst());
        require(
                new HashSet<>(source.remembered()).equals(new HashSet<>(List.of(row))),
                "remembered() lacks the result of a command with rememberAs()");
        StateMachine copy = nodes.get().open(GROUP);
        copy.restore(plain.index(), new ByteArrayInputStream(snapshot(source))::read);
        require(copy.remembered().contains(row), "a snapshot lacks the kept results");
        Command next = commands.get(1);
        apply(
                copy,
                List.of(
                        new Command(
                                next.index(),
                                next.stampMicros(),
                                next.command(),
                                null,
                                List.of(NAME))));
        require(copy.remembered().isEmpty(), "a result that is to be forgotten is still kept");
        close(source, copy);
    }

    private void nothingRemainsAfterARemoval() {
        StateMachineFactory node = nodes.get();
        StateMachine machine = node.open(GROUP);
        byte[] empty = snapshot(machine);
        apply(machine, commands);
        machine.flush();
        machine.destroy();
        machine.close();
        StateMachine next = node.open(GROUP);
        require(
                next.durableApplied() == 0 && Arrays.equals(snapshot(next), empty),
                "a machine opened after destroy() has state of the removed one");
        close(next);
    }

    private static List<Bytes> apply(StateMachine machine, List<Command> batch) {
        List<Bytes> results;
        try {
            results = batch.isEmpty() ? List.of() : machine.apply(batch);
        } catch (RuntimeException failure) {
            throw new AssertionError(
                    "apply() has thrown, which stops a replica: " + failure, failure);
        }
        require(
                results.size() == batch.size(),
                "%d commands have %d results".formatted(batch.size(), results.size()));
        return results;
    }

    static byte[] snapshot(StateMachine machine) {
        return written(machine.checkpoint());
    }

    private static byte[] written(Checkpoint checkpoint) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (checkpoint) {
            checkpoint.writeTo(all::write);
        }
        return all.toByteArray();
    }

    private static void close(StateMachine... machines) {
        for (StateMachine machine : machines) {
            machine.close();
        }
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError(otherwise);
        }
    }
}
