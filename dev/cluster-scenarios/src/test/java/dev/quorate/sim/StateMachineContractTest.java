package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.internal.sim.Bank;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.RegisterMachine;
import dev.quorate.internal.sim.workload.BankModel;
import dev.quorate.internal.sim.world.RegisterState;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// The contract accepts correct machines and names what is wrong with others.
class StateMachineContractTest {
    private static final List<Bytes> WRITES =
            IntStream.range(0, 9).mapToObj(i -> RegisterState.write(i % 3, i + 1)).toList();
    private static final List<Bytes> PAYMENTS =
            IntStream.range(0, 9)
                    .mapToObj(
                            i -> new ServiceRequest("bank", "a" + i % 3, Bytes.utf8("7")).encode())
                    .toList();

    @Test
    void aMachineWithStorageAndOneWithoutKeepIt() {
        assertThatCode(() -> StateMachineContract.check(StoredRegisters::new, WRITES))
                .doesNotThrowAnyException();
        assertThatCode(() ->
                        StateMachineContract.check(
                                () -> Services.of(Bank.service(() -> 0)), PAYMENTS))
                .doesNotThrowAnyException();
    }

    @Test
    void aClockInTheStateIsFound() {
        AtomicLong clock = new AtomicLong();
        assertViolated(
                () -> Services.of(Bank.service(clock::incrementAndGet)),
                PAYMENTS,
                "another result when it is applied alone");
    }

    @Test
    void stateThatIsNotRemovedIsFound() {
        assertViolated(
                () ->
                        new StoredRegisters() {
                            @Override
                            void destroyed(GroupId group) {}
                        },
                WRITES,
                "state of the removed one");
    }

    @Test
    void aStepThatIsAppliedInPartIsFound() {
        List<Bytes> holds =
                Stream.of("a", "b")
                        .map(key ->
                                new ServiceRequest(
                                                "current",
                                                key,
                                                Bytes.utf8(
                                                        "{\"type\":\"Hold\",\"amount\":1,\"micros\":60000000}"))
                                        .encode(1))
                        .toList();
        StateMachineContract.check(() -> BankModel.SERVICES, holds);

        assertViolated(
                changingSteps(step ->
                        new TransactionStep(
                                List.of(), 0, step.keep(), step.locked(), step.unlocked())),
                holds,
                "another effect as the writes");
        assertViolated(
                changingSteps(step ->
                        new TransactionStep(
                                step.writes(), 0, List.of(), step.locked(), step.unlocked())),
                holds,
                "lacks a row");
        assertViolated(
                changingSteps(step ->
                        new TransactionStep(
                                step.writes(), 0, step.keep(), SlotSet.NONE, step.unlocked())),
                holds,
                "the timer of a locked slot runs");
    }

    private Supplier<StateMachineFactory> changingSteps(UnaryOperator<TransactionStep> change) {
        return () ->
                group -> {
                    StateMachine machine = BankModel.SERVICES.open(group);
                    return (StateMachine)
                            Proxy.newProxyInstance(
                                    getClass().getClassLoader(),
                                    new Class<?>[] {TransactionalStateMachine.class},
                                    (_, method, arguments) ->
                                            method.getName().equals("transacting")
                                                    ? method.invoke(
                                                            machine,
                                                            change.apply(
                                                                    (TransactionStep) arguments[0]))
                                                    : method.invoke(machine, arguments));
                };
    }

    private static void assertViolated(
            Supplier<StateMachineFactory> nodes, List<Bytes> commands, String why) {
        assertThatThrownBy(() -> StateMachineContract.check(nodes, commands))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining(why);
    }

    /// Registers on the storage of one node: closing a machine loses what was not flushed.
    private static class StoredRegisters implements StateMachineFactory {
        private final TreeMap<GroupId, RegisterMachine> stored = new TreeMap<>();
        private final Prng random = new Prng(1);

        void destroyed(GroupId group) {
            stored.remove(group);
        }

        @Override
        public StateMachine open(GroupId group) {
            RegisterMachine machine = stored.computeIfAbsent(group, _ -> new RegisterMachine());
            return new ForwardingMachine(machine) {
                private boolean removed;

                @Override
                public void destroy() {
                    removed = true;
                    destroyed(group);
                }

                @Override
                public void close() {
                    if (!removed) {
                        stored.put(group, machine.crashed(random));
                    }
                }
            };
        }
    }

    /// Passes everything on.
    private static class ForwardingMachine implements StateMachine {
        private final StateMachine to;

        ForwardingMachine(StateMachine to) {
            this.to = to;
        }

        @Override
        public long durableApplied() {
            return to.durableApplied();
        }

        @Override
        public List<Bytes> apply(List<Command> commands) {
            return to.apply(commands);
        }

        @Override
        public Bytes query(Bytes query, QueryContext context) {
            return to.query(query, context);
        }

        @Override
        public List<Remembered> remembered() {
            return to.remembered();
        }

        @Override
        public Checkpoint checkpoint() {
            return to.checkpoint();
        }

        @Override
        public void restore(long index, SnapshotReader in) {
            to.restore(index, in);
        }

        @Override
        public void destroy() {
            to.destroy();
        }

        @Override
        public void flush() {
            to.flush();
        }

        @Override
        public void close() {
            to.close();
        }
    }
}
