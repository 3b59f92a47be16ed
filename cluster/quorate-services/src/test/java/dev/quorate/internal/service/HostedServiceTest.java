package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StateMachineFactory;
import dev.quorate.api.UnknownCommand;
import dev.quorate.api.UnloadableState;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Change;
import dev.quorate.service.Codec;
import dev.quorate.service.Counters;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceChange;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceEvent;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Versions, failures, timeouts and moves of one service.
class HostedServiceTest {
    private static final Service<Long, Long, Long> FIRST = Counters.named("s");
    private static final Service<Long, Long, Long> SECOND =
            Service.of(
                    "s",
                    Counters::new,
                    new Service.Codecs<>(
                            new Codec<Long>() {
                                @Override
                                public Bytes encode(Long value) {
                                    return Counters.NUMBER.encode(value);
                                }

                                @Override
                                public Long decode(Bytes encoded) {
                                    return Counters.NUMBER.decode(encoded);
                                }

                                @Override
                                public int version() {
                                    return 2;
                                }
                            },
                            Counters.NUMBER,
                            Counters.NUMBER,
                            Counters.TABLE));

    private static List<ServiceEvent<Long, Long>> events(
            TestGroup group, String key, long after, long ownerEpoch) {
        Bytes reply =
                group.query(
                        new WatchQuery(
                                        "s",
                                        key,
                                        new WatchRequest(1, after, ownerEpoch, false),
                                        true)
                                .encode());
        return ((ChangeReport.Changes) WatchReply.decode(reply).report())
                .changes().stream().map(change -> ServiceEvent.of(FIRST, change)).toList();
    }

    @Test
    void anOlderVersionTakesNoCommandStateOrKeyOfANewerOne() {
        TestGroup newer = new TestGroup(1, SECOND);
        TestGroup older = new TestGroup(2, FIRST);
        newer.add("k", 1, 1);
        older.load(newer.saved());
        newer.add("k", 1, 2);

        assertThatThrownBy(() -> older.add("k", 1, 2))
                .isInstanceOf(UnknownCommand.class)
                .hasMessageContaining("version 2 of service s");
        assertThatThrownBy(() -> newer.move("k", older, 1)).isInstanceOf(UnknownCommand.class);
        assertThat(older.count("k")).isEqualTo(1);
        assertThatThrownBy(() -> older.load(newer.saved())).isInstanceOf(UnknownCommand.class);
        Bytes command = new ServiceRequest("s", "k", Bytes.EMPTY).encode(2);
        assertThat(Services.of(FIRST).versionOf(command))
                .isEqualTo(StateMachineFactory.UNKNOWN_VERSION);
        assertThat(Services.of(SECOND).versionOf(command)).isEqualTo(ClusterVersion.V4);
    }

    @Test
    void beforeClusterVersionFourStatesAndReportsHaveTheReleasedFormat() {
        TestGroup group = new TestGroup(1, FIRST);
        group.add("k", 1, ServiceRequest.UNVERSIONED);
        group.apply(group.machine.removing(ServiceShards.of("other")));
        Change change =
                new Change(
                        1,
                        1,
                        Bytes.utf8("k"),
                        ServiceChange.encode(Bytes.utf8("1"), Bytes.utf8("1")));
        BytesWriter state = new BytesWriter().text("k=1;").i64(0);
        ChangeReport.write(List.of(change), state);

        assertThat(Bytes.wrap(group.saved()))
                .isEqualTo(
                        new BytesWriter()
                                .u8(1)
                                .i32(1)
                                .text("s")
                                .bytes(state.finish())
                                .i32(0)
                                .finish());
        assertThat(ChangeReport.decode(group.query(new ChangesQuery("s", null, 0).encode())))
                .isEqualTo(new ChangeReport.Changes(List.of(change), 2));
    }

    @Test
    void aCommandThatThrowsHalfWayIsLoggedAndShownToWatches() {
        TestGroup group =
                new TestGroup(
                        1,
                        TestGroup.service(() ->
                                new Counters() {
                                    @Override
                                    public Long apply(ServiceCommand<Long> command) {
                                        return Math.addExact(super.apply(command), Long.MAX_VALUE);
                                    }
                                }));
        List<String> log = new ArrayList<>();
        group.machine.logTo((event, cause) -> log.add(event + cause));

        assertThat(((ServiceAnswer.Refused) group.add("k", -1)).isFailureOf("s")).isFalse();
        assertThat(((ServiceAnswer.Refused) group.add("k", 1)).isFailureOf("s")).isTrue();
        group.add("other", 1);

        assertThat(log)
                .singleElement()
                .asString()
                .contains("service s", "entry 2", "ArithmeticException");
        assertThat(events(group, "k", 0, 1)).containsExactly(new ServiceEvent.Failed<>("k", 2, 2));
    }

    /// The key "k" expires at log time 3.
    private static class Expiring extends Counters {
        @Override
        public long wakeAtMicros() {
            return counts.containsKey("k") ? 3 : Long.MAX_VALUE;
        }

        @Override
        public void wake(long stampMicros) {
            counts.remove("k");
        }
    }

    @Test
    void aTimeoutDuringAMoveReachesTheTargetAndTheWatchersOfItsKey() {
        for (boolean namesKeys : List.of(true, false)) {
            TestGroup source =
                    new TestGroup(
                            1,
                            TestGroup.service(() ->
                                    new Expiring() {
                                        @Override
                                        public Collection<String> keysDue(long stampMicros) {
                                            return namesKeys ? List.of("k") : null;
                                        }
                                    }));
            TestGroup target = new TestGroup(2, FIRST);
            source.add("k", 1);
            source.add("{k}2", 1);

            source.move("k", target, 1, ClusterVersion.V4, () -> source.apply(Bytes.EMPTY));

            ServiceEvent<Long, Long> woken = new ServiceEvent.Woken<>(namesKeys ? "k" : null, 3, 3);
            assertThat(target.count("k")).isZero();
            assertThat(events(target, "k", 2, 2)).containsExactly(woken);
            assertThat(events(target, "{k}2", 2, 2)).hasSize(namesKeys ? 0 : 1);
            assertThat(events(source, null, 2, 1))
                    .containsExactly(woken, new ServiceEvent.Left<>(ServiceShards.of("k"), 4, 4));
            assertThat(events(target, null, 0, 1))
                    .containsExactly(new ServiceEvent.Arriving<>(ServiceShards.of("k"), 1, 1));
        }
    }

    @Test
    void aStateThatDoesNotLoadIsNeitherSavedNorMoved() {
        TestGroup group = new TestGroup(1, FIRST);
        group.add("a=b", 1); // the codec cannot read this key

        assertThatThrownBy(group.machine.checkpoint()::verify)
                .isInstanceOf(UnloadableState.class)
                .hasMessageContaining("service s");
        assertThatThrownBy(() -> group.move("a=b", new TestGroup(2, FIRST), 1))
                .isInstanceOf(UnloadableState.class);
        assertThat(group.count("a=b")).isEqualTo(1);
    }

    @Test
    void manyMovesUnderWritesListTheKeysOnce() {
        int[] passes = {0};
        TestGroup source =
                new TestGroup(
                        1,
                        TestGroup.service(() ->
                                new Counters() {
                                    @Override
                                    public Collection<String> keys() {
                                        return new java.util.AbstractSet<>() {
                                            @Override
                                            public Iterator<String> iterator() {
                                                passes[0]++;
                                                return counts.keySet().iterator();
                                            }

                                            @Override
                                            public boolean contains(Object key) {
                                                return counts.containsKey(key);
                                            }

                                            @Override
                                            public int size() {
                                                return counts.size();
                                            }
                                        };
                                    }
                                }));
        TestGroup target = new TestGroup(2, FIRST);

        for (int i = 0; i < 16; i++) {
            String key = "{" + i + "}";
            source.add(key, 1);
            source.move(key, target, 1, ClusterVersion.V4, () -> source.add(key + "late", 2));

            assertThat(target.count(key) + target.count(key + "late")).isEqualTo(3);
            assertThat(source.count(key) + source.count(key + "late")).isZero();
        }
        assertThat(passes[0]).isEqualTo(1);
    }

    @Test
    void keysThatACommandCreatesBesideItsOwnMoveToo() {
        TestGroup source =
                new TestGroup(
                        1,
                        TestGroup.service(() ->
                                new Counters() {
                                    @Override
                                    public Long apply(ServiceCommand<Long> command) {
                                        counts.put(command.key() + "beside", 1L);
                                        return 0L;
                                    }
                                }));
        TestGroup target = new TestGroup(2, FIRST);
        source.move("other", target, 1);
        source.add("{k}", 1);

        source.move("k", target, 1);

        assertThat(target.count("{k}beside")).isEqualTo(1);
    }
}
