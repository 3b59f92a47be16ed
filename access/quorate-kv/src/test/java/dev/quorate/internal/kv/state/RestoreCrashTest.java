package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StorageFull;
import dev.quorate.internal.kv.command.Expiry;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.command.KvWrite.Answer;
import dev.quorate.internal.kv.command.KvWrite.Condition;
import dev.quorate.internal.kv.command.WriteCodec;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.rows.engine.CrashableEngine;
import dev.quorate.internal.rows.engine.CrashableEngine.SimulatedCrash;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Simulates a crash before each operation of the engine in turn. All states that may exist
/// afterwards must be complete and match their applied index (rules R3, R4, R25).
class RestoreCrashTest {
    private static final GroupId GROUP = new GroupId(1);
    private static final int BEFORE = 5;
    private static final int AFTER = 20;

    private static KvStateMachine open(CrashableEngine engine) {
        return new KvStateMachine(EngineReference.first(engine), GROUP, null);
    }

    /// Applies entries that lead to a different state at each index.
    private static void apply(KvStateMachine machine, long from, long to) {
        for (long index = from; index <= to; index++) {
            Bytes write =
                    WriteCodec.encode(
                            new KvWrite.Set(
                                    Bytes.utf8("k" + index % 3),
                                    Bytes.utf8("v" + index),
                                    Condition.ALWAYS,
                                    Answer.OK,
                                    new Expiry.After(1_000)));
            machine.apply(
                    List.of(new Command(index, index, write, Bytes.utf8("n" + index), List.of())));
        }
    }

    private static byte[] content(KvStateMachine machine) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (Checkpoint checkpoint = machine.checkpoint()) {
            checkpoint.writeTo(out::write);
        }
        return out.toByteArray();
    }

    /// The state after all entries up to an index.
    private static byte[] stateAt(long index) {
        KvStateMachine machine = open(new CrashableEngine());
        apply(machine, 1, index);
        return content(machine);
    }

    private static void restore(KvStateMachine machine, byte[] snapshot) {
        ByteArrayInputStream in = new ByteArrayInputStream(snapshot);
        machine.restore(AFTER, in::read);
    }

    @Test
    void interruptedRestoreHasCompletedOrHadNoEffect() {
        byte[] snapshot = stateAt(AFTER);
        boolean done = false;
        int states = 0;
        for (long step = 0; !done; step++) {
            // given a state machine with unflushed entries
            CrashableEngine engine = new CrashableEngine();
            KvStateMachine machine = open(engine);
            apply(machine, 1, BEFORE - 2);
            machine.flush();
            apply(machine, BEFORE - 1, BEFORE);

            // when a crash occurs during or after a restore
            engine.crashAfter(step);
            try {
                restore(machine, snapshot);
                done = true;
            } catch (SimulatedCrash _) {
                // verified below
            }

            // then
            for (CrashableEngine after : engine.possibleStates()) {
                states++;
                KvStateMachine again = open(after);
                long index = again.durableApplied();
                assertThat(index == AFTER || (!done && index >= BEFORE - 2 && index <= BEFORE))
                        .as("step %s: applied %s", step, index)
                        .isTrue();
                assertThat(content(again))
                        .as("step %s: the state at %s", step, index)
                        .isEqualTo(stateAt(index));
                restore(again, snapshot);
                assertThat(content(again)).as("step %s, second restore", step).isEqualTo(snapshot);
            }
        }
        assertThat(states).isGreaterThan(AFTER);
    }

    @Test
    void interruptedDestroyHasCompletedOrHadNoEffect() {
        boolean done = false;
        for (long step = 0; !done; step++) {
            CrashableEngine engine = new CrashableEngine();
            KvStateMachine machine = open(engine);
            apply(machine, 1, BEFORE);
            machine.flush();

            engine.crashAfter(step);
            try {
                machine.destroy();
                done = true;
            } catch (SimulatedCrash _) {
                // verified below
            }

            for (CrashableEngine after : engine.possibleStates()) {
                KvStateMachine again = open(after);
                long index = again.durableApplied();
                assertThat(index).isIn(done ? List.of(0L) : List.of(0L, (long) BEFORE));
                assertThat(Arrays.equals(content(again), stateAt(index))).isTrue();
            }
        }
    }

    /// The memory engine replaces its file.
    @Test
    void interruptedRestoreOfTheMemoryEngineHasCompletedOrHadNoEffect() {
        byte[] snapshot = stateAt(AFTER);
        boolean done = false;
        for (long step = 0; !done; step++) {
            // given a state machine with a file
            CrashableDisk disk = new CrashableDisk();
            KvStateMachine machine = open(disk);
            machine.restore(BEFORE, new ByteArrayInputStream(stateAt(BEFORE))::read);

            // when a crash occurs during or after a restore
            disk.crashAfter(step);
            try {
                restore(machine, snapshot);
                done = true;
            } catch (SimulatedCrash _) {
                // verified below
            }

            // then
            for (CrashableDisk after : disk.possibleStates()) {
                KvStateMachine again = open(after);
                long index = again.durableApplied();
                assertThat(index)
                        .as("step %s", step)
                        .isIn(done ? List.of((long) AFTER) : List.of((long) BEFORE, (long) AFTER));
                assertThat(content(again)).as("step %s", step).isEqualTo(stateAt(index));
            }
        }
    }

    private static KvStateMachine open(CrashableDisk disk) {
        return new KvStateMachine(EngineReference.first(new MemoryEngine()), GROUP, disk);
    }

    /// An operation that failed on a full disk is retried, and takes effect once (rule R8).
    @Test
    void operationsOnAFullDiskCanBeRetried() {
        byte[] snapshot = stateAt(AFTER);
        boolean done = false;
        for (long step = 0; !done; step++) {
            // given keys that expire, so that one call writes several times
            CrashableEngine engine = new CrashableEngine();
            KvStateMachine machine = open(engine);
            apply(machine, 1, BEFORE);
            List<Command> more = List.of(tick(2_000), tick(3_000), counted(3_001), counted(4_500));
            KvStateMachine other = open(new CrashableEngine());
            apply(other, 1, BEFORE);

            // when the disk is full after some operations
            engine.fullAfter(step);
            List<Bytes> results = null;
            try {
                results = machine.apply(more);
                machine.flush();
                restore(machine, snapshot);
                done = true;
            } catch (StorageFull _) {
                // retried below
            }
            engine.fullAfter(Long.MAX_VALUE);

            // then a retry gives the same results as an uninterrupted run
            if (results == null) {
                assertThat(machine.apply(more)).isEqualTo(other.apply(more));
                assertThat(content(machine)).as("step %s", step).isEqualTo(content(other));
            }
            machine.flush();
            restore(machine, snapshot);
            assertThat(content(machine)).as("step %s", step).isEqualTo(snapshot);
        }
    }

    /// An engine that is opened again after an error may have lost entries that were applied.
    @Test
    void machineIsUnusableAfterItsEngineLostWrites() {
        // given
        CrashableEngine engine = new CrashableEngine();
        KvStateMachine machine = open(engine);
        apply(machine, 1, BEFORE - 2);
        machine.flush();
        apply(machine, BEFORE - 1, BEFORE);
        machine.checkpoint().close(); // passes the rows to the engine

        // when
        engine.loseUnflushedWrites();

        // then
        assertThatThrownBy(() -> apply(machine, BEFORE + 1, BEFORE + 1))
                .isInstanceOf(GoneBack.class);
        assertThatThrownBy(machine::flush).isInstanceOf(GoneBack.class);
        assertThatThrownBy(machine::checkpoint).isInstanceOf(GoneBack.class);
        KvStateMachine again = open(engine);
        assertThat(again.durableApplied()).isEqualTo(BEFORE - 2);
        apply(again, BEFORE - 1, BEFORE);
        again.flush();
        assertThat(content(again)).isEqualTo(stateAt(BEFORE));
    }

    @Test
    void durableIndexNeverPassesWhatACrashWouldKeep() {
        // given a machine whose flush takes a while
        CrashableEngine engine = new CrashableEngine();
        KvStateMachine machine = open(engine);
        apply(machine, 1, 2);
        machine.flush();
        apply(machine, 3, 4);
        machine.prepareFlush();
        apply(machine, 5, 5);
        machine.startFlush();
        apply(machine, 6, 6);
        assertThat(machine.durableApplied()).isEqualTo(2);

        // when the next one begins before its end
        machine.prepareFlush();
        machine.startFlush();
        assertThat(machine.durableApplied()).isEqualTo(2);
        engine.endFlush();

        // then
        assertThat(machine.durableApplied()).isEqualTo(4);
        assertThat(engine.possibleStates())
                .allSatisfy(after ->
                        assertThat(open(after).durableApplied()).isGreaterThanOrEqualTo(4));

        // and what is lost before the end of a flush is not durable
        machine.prepareFlush();
        machine.startFlush();
        engine.loseUnflushedWrites();
        open(engine).flush();
        assertThat(machine.durableApplied()).isEqualTo(4);
        assertThatThrownBy(machine::startFlush).isInstanceOf(GoneBack.class);
    }

    @Test
    void stateInMemoryIsNeverDurable() {
        KvStateMachine machine =
                new KvStateMachine(EngineReference.first(new MemoryEngine()), GROUP, null);
        restore(machine, stateAt(AFTER));

        machine.prepareFlush();
        machine.startFlush();

        assertThat(machine.durableApplied()).isZero();
    }

    private static Command tick(long index) {
        return new Command(index, index, Bytes.EMPTY);
    }

    private static Command counted(long index) {
        return new Command(
                index, index, WriteCodec.encode(new KvWrite.Increment(Bytes.utf8("n"), 1)));
    }
}
