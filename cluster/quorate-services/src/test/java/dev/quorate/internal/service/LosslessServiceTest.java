package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StateMachine.Command;
import dev.quorate.api.StateMachine.QueryContext;
import dev.quorate.api.UnknownCommand;
import dev.quorate.api.UnloadableState;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Codec;
import dev.quorate.service.Counters;
import dev.quorate.service.OldFields;
import dev.quorate.service.Service;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Every way that a state can take is checked for losses: saves, snapshots, moves, backups and
/// transactions.
class LosslessServiceTest {
    private static final Service<Long, Long, Long> NEWER = Counters.named("a");

    /// To this program, a 7 is a field that it lacks.
    private static final Service<Long, Long, Long> OLDER =
            Service.of(
                    "a",
                    Counters::new,
                    new Service.Codecs<>(
                            new WithoutSeven<>(Counters.NUMBER, false),
                            Counters.NUMBER,
                            Counters.NUMBER,
                            new WithoutSeven<>(Counters.TABLE, false)));

    private record WithoutSeven<T>(Codec<T> plain, boolean isStrict) implements ExactCodec<T> {
        @Override
        public Bytes encode(T value) {
            return plain.encode(value);
        }

        @Override
        public T decode(Bytes encoded) {
            if (isStrict && encoded.toUtf8().contains("7")) {
                throw new UnknownField("no field 7");
            }
            return plain.decode(encoded);
        }

        @Override
        public Codec<T> strict() {
            return new WithoutSeven<>(plain, true);
        }
    }

    /// Here a 7 stands for half of a surrogate pair.
    private record SevenAsAnyText<T>(Codec<T> plain) implements ExactCodec<T> {
        @Override
        public Bytes encode(T value) {
            return plain.encode(value);
        }

        @Override
        public T decode(Bytes encoded) {
            return new WithoutSeven<>(plain, true).decode(encoded);
        }

        @Override
        public Codec<T> withAnyText() {
            return plain;
        }
    }

    private static final class Forgetful extends Counters {
        @Override
        public void load(Map<String, Long> saved) {
            add(saved);
        }

        @Override
        public void add(Map<String, Long> saved) {
            saved.keySet().forEach(key -> counts.put(key, 0L));
        }
    }

    private static Bytes command(long number, int clusterVersion) {
        return new ServiceRequest("a", "k", Counters.NUMBER.encode(number))
                .encode(OldFields.of(1, clusterVersion));
    }

    private static ServiceMachine after(Service<Long, Long, Long> service, Bytes... commands) {
        ServiceMachine machine = new ServiceMachine(List.of(service));
        for (int i = 0; i < commands.length; i++) {
            machine.apply(List.of(new Command(i + 1L, i + 1L, commands[i])));
        }
        return machine;
    }

    private static List<Runnable> transfers(ServiceMachine from, Service<Long, Long, Long> to) {
        var vshard = ServiceShards.of("k");
        return List.of(
                () -> {
                    var saved = new ByteArrayOutputStream();
                    from.checkpoint().writeTo(saved::write);
                    after(to).restore(2, new ByteArrayInputStream(saved.toByteArray())::read);
                },
                () -> after(to, from.loading(from.copy(vshard).next(1_000).content(), List.of())),
                () ->
                        after(
                                to,
                                from.loading(
                                        from.openExport().pieces(vshard, 1_000).next(), List.of())),
                () -> {
                    WorkingKey key =
                            new WorkingKey(
                                    to,
                                    "k",
                                    from.query(
                                            WorkingKey.fetching("a", "k"),
                                            new QueryContext(2, 2, 0, Long.MAX_VALUE)));
                    key.apply(Counters.NUMBER.encode(0L), 1, 3);
                    assertThat(key.update()).isNotNull();
                });
    }

    @Test
    void aStateThatChangesInATrialLoadDoesNotLeaveItsReplica() {
        var service =
                Service.of(
                        "a",
                        Forgetful::new,
                        new Service.Codecs<>(
                                Counters.NUMBER, Counters.NUMBER, Counters.NUMBER, Counters.TABLE));
        ServiceMachine machine = after(service, command(3, ClusterVersion.V4));

        assertThatThrownBy(machine.checkpoint()::verify).isInstanceOf(UnloadableState.class);
        for (Runnable transfer : transfers(machine, service)) {
            assertThatThrownBy(transfer::run).hasMessageContaining("service a differs after save(");
        }
    }

    @Test
    void anOlderProgramStopsAtAFieldThatItWouldDrop() {
        Bytes command = command(7, ClusterVersion.V5);
        assertThat(Services.of(NEWER).versionOf(command)).isEqualTo(ClusterVersion.V5);
        assertThatThrownBy(() -> after(OLDER, command)).isInstanceOf(UnknownCommand.class);
        for (Runnable transfer :
                transfers(after(NEWER, command, command(0, ClusterVersion.V4)), OLDER)) {
            assertThatThrownBy(transfer::run)
                    .isInstanceOf(UnknownCommand.class)
                    .hasMessageContaining("no field 7");
        }
    }

    @Test
    void dataOfClusterVersionFourKeepsItsMeaning() {
        Bytes command = command(7, ClusterVersion.V4);
        assertThat(Services.of(NEWER).versionOf(command)).isEqualTo(ClusterVersion.V4);
        for (Runnable transfer : transfers(after(OLDER, command), OLDER)) {
            assertThatCode(transfer::run).doesNotThrowAnyException();
        }
    }

    @Test
    void aStateIsReadWithAnyTextFromItsFirstCommandOfVersionSixOn() {
        var service =
                Service.of(
                        "a",
                        Counters::new,
                        new Service.Codecs<>(
                                Counters.NUMBER,
                                Counters.NUMBER,
                                Counters.NUMBER,
                                new SevenAsAnyText<>(Counters.TABLE)));
        Bytes older = command(7, ClusterVersion.V5);
        Bytes newer = command(0, ClusterVersion.V6);

        assertThat(Services.of(service).versionOf(newer)).isEqualTo(ClusterVersion.V6);
        assertThat(transfers(after(service, older), service))
                .allSatisfy(transfer -> assertThatThrownBy(transfer::run));
        assertThat(transfers(after(service, older, newer), service))
                .allSatisfy(transfer -> assertThatCode(transfer::run).doesNotThrowAnyException());
    }
}
