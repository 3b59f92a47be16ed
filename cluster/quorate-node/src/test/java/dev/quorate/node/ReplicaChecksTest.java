package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.check.CheckRecord;
import dev.quorate.node.coordination.ReplicaChecks;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// An application finds and repairs replicas of a service that is not deterministic.
class ReplicaChecksTest {
    private static final AtomicLong OUTSIDE = new AtomicLong();

    @TempDir Path directory;

    /// Stores a number that each replica gets from outside the log.
    static final class Tickets implements ServiceState<Integer, Integer, Long, Long> {
        private long last;

        @Override
        public Long apply(ServiceCommand<Integer> command) {
            last = OUTSIDE.incrementAndGet();
            return last;
        }

        @Override
        public Long query(String key, Integer query) {
            return last;
        }

        @Override
        public Long save() {
            return last;
        }

        @Override
        public void load(Long saved) {
            last = saved;
        }
    }

    @Test
    void differentResultsAreNoticedWithoutARequestAndRepaired() throws Exception {
        Service<Integer, Integer, Long> service = Json.service("tickets", Tickets::new);
        try (Trio trio =
                new Trio(directory, Map.of("check.interval", "off"))
                        .hosting(Services.of(service))) {
            trio.startAll();
            ReplicaChecks checks = trio.node(1).checks();
            trio.node(1).service(service).write("a", 0);

            Trio.patiently().until(() -> !checks.mismatches().isEmpty());
            GroupId group = checks.mismatches().firstKey();
            // the status is up to a second old
            Trio.patiently()
                    .untilAsserted(() ->
                            assertThat(trio.node(1).status().groups())
                                    .anyMatch(one ->
                                            one.trouble()
                                                    .contains(
                                                            "results of vShard "
                                                                    + KeySlot.vshardOf(
                                                                                    new byte[] {
                                                                                        'a'
                                                                                    })
                                                                            .value())));

            assertThatThrownBy(() -> checks.repair(List.of(group), new NodeId(9)))
                    .hasMessageContaining("n9 has no voting replica");
            checks.repair(List.of(group), new NodeId(trio.followerOf(group)));
            assertThat(checks.await(List.of(group), Duration.ofMinutes(2))).isTrue();
            assertThat(checks.await(checks.requestAll(), Duration.ofMinutes(2))).isTrue();
            assertThat(checks.overview().groups())
                    .allMatch(one -> one.record().verdict() == CheckRecord.Verdict.EQUAL);
        }
    }

    @Test
    void theDigestOfJsonIgnoresOnlyTheOrderOfMembers() {
        assertThat(digest("{'a':[1,'x,]\\''],'b':{}}"))
                .isEqualTo(digest("{'b':{},'a':['x,]\\'',1]}"));
        assertThat(
                        Stream.of(
                                        "{'a':1,'b':2}",
                                        "{'a':2,'b':1}",
                                        "[[1],[2]]",
                                        "[[1,2],[]]",
                                        "[12]",
                                        "[21]",
                                        "['12']",
                                        "[12,12]",
                                        "'a,b'",
                                        "'b,a'",
                                        "[]",
                                        "{}")
                                .map(ReplicaChecksTest::digest))
                .doesNotHaveDuplicates();
    }

    private static long digest(String json) {
        return Json.codec(Object.class).digest(Bytes.utf8(json.replace('\'', '"')));
    }
}
