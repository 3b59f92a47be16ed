package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.node.health.Problem;
import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import dev.quorate.sim.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Deployments of a service whose commands have changed their meaning.
@Tag("full")
class ServiceDeploymentIT {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir Path directory;

    private static final class Total implements ServiceState<Long, Void, Long, Long> {
        private final long fee;
        private long total;

        Total(long fee) {
            this.fee = fee;
        }

        @Override
        public Long apply(ServiceCommand<Long> deposit) {
            total += deposit.command() - fee;
            return total;
        }

        @Override
        public Long query(String key, Void unused) {
            return total;
        }

        @Override
        public Long save() {
            return total;
        }

        @Override
        public void load(Long saved) {
            total = saved;
        }
    }

    private static Service<Long, Void, Long> withFee(long fee) {
        return Json.service("total", () -> new Total(fee));
    }

    @Test
    void aCleanStopLeavesNoCommandToApplyAgain() {
        Service<Long, Void, Long> free = withFee(0);
        try (Quorate node = Quorate.startSingle(directory, Services.of(free))) {
            node.service(free).withDeadline(LIMIT).write("k", 100L);
        }
        Service<Long, Void, Long> paid = withFee(1);
        try (Quorate node = Quorate.startSingle(directory, Services.of(paid))) {
            assertThat(node.service(paid).withDeadline(LIMIT).read("k")).isEqualTo(100);
        }
    }

    @Test
    void replicasAreComparedSoonAfterARestart() {
        Service<Long, Void, Long> free = withFee(0);
        try (TestCluster cluster = TestCluster.start(directory, Services.of(free))) {
            cluster.stop(3);
            cluster.node(1).service(free).withDeadline(LIMIT).write("k", 100L);
            cluster.restart(3, Services.of(withFee(1)));
            await().atMost(LIMIT)
                    .until(() ->
                            cluster.node(1).internal().health().problems().problems().stream()
                                    .anyMatch(one -> one.kind() == Problem.Kind.REPLICAS_DIFFER));
        }
    }
}
