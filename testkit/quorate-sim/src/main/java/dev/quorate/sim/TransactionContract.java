package dev.quorate.sim;

import static dev.quorate.sim.StateMachineContract.require;
import static dev.quorate.sim.StateMachineContract.snapshot;

import dev.quorate.api.MaskedReader;
import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.api.StateScan;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.api.Viewable;
import dev.quorate.internal.machine.LockedSlots;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.SlotSet;
import java.io.ByteArrayInputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The part of [StateMachineContract] for a [TransactionalStateMachine].
///
/// @param machines opens an empty one
record TransactionContract(Supplier<StateMachine> machines, List<Command> commands) {
    void check(List<Bytes> snapshotQueries) {
        try (StateMachine machine = machines.get()) {
            if (!(machine instanceof TransactionalStateMachine)) {
                require(snapshotQueries.isEmpty(), "snapshots need a TransactionalStateMachine");
                return;
            }
        }
        stepsApplyTheirWrites();
        locksAreKeptAndStopTimers();
        snapshotQueries.forEach(this::readersAreMaskedAndViewsFrozen);
    }

    private TransactionalStateMachine open() {
        return (TransactionalStateMachine) machines.get();
    }

    private void stepsApplyTheirWrites() {
        try (TransactionalStateMachine plain = open();
                TransactionalStateMachine stepped = open()) {
            plain.apply(commands);
            for (Command one : commands) {
                SlotSet slots = stepped.slotsOf(one.command());
                require(
                        slots.equals(plain.slotsOf(one.command())),
                        "slotsOf() depends on the state");
                TransactionStep step =
                        new TransactionStep(
                                List.of(one.command()),
                                one.stampMicros(),
                                List.of(),
                                SlotSet.NONE,
                                slots);
                stepped.apply(
                        List.of(
                                slots.isEmpty()
                                        ? one
                                        : new Command(
                                                one.index(),
                                                one.stampMicros(),
                                                stepped.transacting(step))));
            }
            require(
                    Arrays.equals(snapshot(plain), snapshot(stepped)),
                    "commands have another effect as the writes of a TransactionStep");
        }
    }

    private void locksAreKeptAndStopTimers() {
        long index = commands.getLast().index() + 1;
        long micros = commands.getLast().stampMicros() + 1;
        Bytes name =
                new BytesWriter()
                        .raw(LockedSlots.ROW_PREFIX.toByteArray(), LockedSlots.ROW_PREFIX.length())
                        .i64(index)
                        .finish();
        Remembered row =
                new Remembered(name, SlotSet.ALL.writeTo(new BytesWriter()).i64(micros).finish());
        TransactionStep lock =
                new TransactionStep(List.of(), micros, List.of(row), SlotSet.ALL, SlotSet.NONE);
        try (TransactionalStateMachine machine = open();
                TransactionalStateMachine restored = open()) {
            machine.apply(commands);
            long dueMicros = machine.tickAtMicros();
            boolean hasTimer = dueMicros > micros && dueMicros < Long.MAX_VALUE;
            long endMicros = (hasTimer ? dueMicros : micros) + 1;
            machine.apply(List.of(new Command(index, micros, machine.transacting(lock))));
            restored.restore(index, new ByteArrayInputStream(snapshot(machine))::read);
            for (TransactionalStateMachine locked : List.of(machine, restored)) {
                require(
                        locked.remembered().contains(row),
                        "remembered() or a snapshot lacks a row of TransactionStep.keep()");
                if (hasTimer) {
                    timersStandStill(locked, new Command(index + 1, dueMicros, Bytes.EMPTY));
                }
                TransactionStep unlock =
                        new TransactionStep(
                                List.of(), micros, List.of(), SlotSet.NONE, SlotSet.ALL);
                locked.apply(
                        List.of(
                                new Command(
                                        index + 2,
                                        endMicros,
                                        locked.transacting(unlock),
                                        null,
                                        List.of(name))));
                require(
                        !locked.remembered().contains(row),
                        "the command of a step ignores forget()");
            }
            require(
                    Arrays.equals(snapshot(machine), snapshot(restored)),
                    "a machine that was restored while it was locked differs afterwards");
        }
    }

    /// Without a scan, only the request for a tick shows a running timer.
    private static void timersStandStill(StateMachine locked, Command tick) {
        List<StateScan.Row> before = rows(locked);
        boolean wasDue = locked.tickAtMicros() <= tick.stampMicros();
        locked.apply(List.of(tick));
        require(
                before == null ? !wasDue : before.equals(rows(locked)),
                "the timer of a locked slot runs: follow steps and restores with LockedSlots");
        require(
                locked.tickAtMicros() > tick.stampMicros(),
                "tickAtMicros() counts a locked slot, so the leader would append ticks without"
                        + " end");
    }

    private static @Nullable List<StateScan.Row> rows(StateMachine machine) {
        try (StateScan scan = machine.scan()) {
            if (scan == null) {
                return null;
            }
            List<StateScan.Row> rows = new ArrayList<>();
            StateScan.Page page;
            do {
                page = scan.next(1 << 20);
                rows.addAll(page.rows());
            } while (!page.isLast());
            return rows;
        }
    }

    private void readersAreMaskedAndViewsFrozen(Bytes query) {
        int half = commands.size() / 2;
        try (StateMachine machine = open();
                StateMachine empty = open()) {
            machine.apply(commands.subList(0, half));
            withReader(
                    empty,
                    nothing ->
                            withReader(
                                    machine,
                                    reader -> {
                                        require(
                                                reader.read(query, SlotSet.NONE)
                                                        .equals(nothing.read(query, SlotSet.NONE)),
                                                "a MaskedReader reads keys outside its mask");
                                        Bytes before = reader.read(query, SlotSet.ALL);
                                        machine.apply(commands.subList(half, commands.size()));
                                        machine.restore(
                                                commands.getLast().index() + 1,
                                                new ByteArrayInputStream(snapshot(empty))::read);
                                        require(
                                                !(machine instanceof Viewable)
                                                        || before.equals(
                                                                reader.read(query, SlotSet.ALL)),
                                                "later commands or a restore change a view");
                                    }));
        }
    }

    private static void withReader(StateMachine machine, Consumer<MaskedReader> check) {
        try (AutoCloseable view =
                machine instanceof Viewable<?> viewable ? viewable.view() : null) {
            if (!((view == null ? machine : view) instanceof MaskedReader reader)) {
                throw new AssertionError("neither the machine nor its view is a MaskedReader");
            }
            check.accept(reader);
        } catch (Exception failure) {
            throw new AssertionError("a view or its query has failed", failure);
        }
    }
}
