package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.quorate.internal.node.call.RolloutGate;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import dev.quorate.service.Since;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/// A rolling upgrade of an application whose command gets a new component.
@Tag("full")
@Tag("always")
class RolloutGateTest {
    record Pay(long amount) {}

    record PayWithFee(long amount, @Since(2) long fee) {}

    private abstract static class Total<C> implements ServiceState<C, Void, Long, Long> {
        long total;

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

    private static final Service<Pay, Void, Long> OLD =
            Json.service(
                    "pay",
                    () ->
                            new Total<Pay>() {
                                @Override
                                public Long apply(ServiceCommand<Pay> pay) {
                                    total += pay.command().amount();
                                    return total;
                                }
                            });
    private static final Service<PayWithFee, Void, Long> NEW =
            Json.service(
                    "pay",
                    () ->
                            new Total<PayWithFee>() {
                                @Override
                                public Long apply(ServiceCommand<PayWithFee> pay) {
                                    total += pay.command().amount() + pay.command().fee();
                                    return total;
                                }
                            });

    @TempDir Path directory;

    @Test
    void aNewComponentWaitsForTheLastNode() throws Exception {
        try (Trio trio = new Trio(directory, Map.of()).hosting(Services.of(NEW))) {
            trio.begin(1);
            trio.begin(2);
            trio.hosting(Services.of(OLD)).start(3);
            trio.awaitReady(1);
            ServiceClient<PayWithFee, Void, Long> client =
                    trio.node(1).service(NEW).withDeadline(Duration.ofMinutes(2));

            CompletableFuture<Long> waiting = client.writeAsync("k", new PayWithFee(100, 5));
            assertThat(client.write("k", new PayWithFee(1, 0))).isEqualTo(1);
            assertThatThrownBy(() ->
                            client.withDeadline(Duration.ofMillis(100))
                                    .write("k", new PayWithFee(7, 7)))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContainingAll("version 2 of service pay", "n3");
            assertThat(waiting).isNotDone();

            trio.stop(3);
            trio.hosting(Services.of(NEW)).start(3);
            assertThat(waiting.get()).isEqualTo(106);

            // a node that returns to the old program reports it, and holds no request back
            trio.stop(3);
            restartTooLate(trio);
            Trio.patiently()
                    .until(() ->
                            trio.node(3)
                                    .status()
                                    .toString()
                                    .contains("start it with the newer program"));
            assertThat(client.write("k", new PayWithFee(0, 1))).isEqualTo(107);
        }
    }

    /// Waits for the cause in the log, without asking the node for its status.
    private static void restartTooLate(Trio trio) throws Exception {
        Logger logger = (Logger) LoggerFactory.getLogger(RolloutGate.class);
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        log.list = new CopyOnWriteArrayList<>();
        log.start();
        logger.addAppender(log);
        try {
            trio.hosting(Services.of(OLD)).begin(3);
            Trio.patiently().until(() -> !log.list.isEmpty());
            assertThat(log.list.getFirst().getFormattedMessage())
                    .contains("version 2 of service pay");
        } finally {
            logger.detachAppender(log);
        }
    }

    @Test
    void aCanaryWithANewServiceCanBeRolledBack() throws Exception {
        Service<Pay, Void, Long> added =
                Json.service(
                        "tips",
                        () ->
                                new Total<Pay>() {
                                    @Override
                                    public Long apply(ServiceCommand<Pay> tip) {
                                        total += tip.command().amount();
                                        return total;
                                    }
                                });
        Duration patient = Duration.ofMinutes(2);
        try (Trio trio = new Trio(directory, Map.of()).hosting(Services.of(OLD))) {
            trio.startAll();
            trio.stop(3);
            trio.hosting(Services.of(OLD, added)).start(3);
            assertThatThrownBy(() ->
                            trio.node(3)
                                    .service(added)
                                    .withDeadline(Duration.ofMillis(100))
                                    .write("k", new Pay(1)))
                    .isInstanceOf(RejectedException.class)
                    .hasMessageContaining("service tips, and [n1, n2] do not have it");
            trio.stop(3);
            trio.hosting(Services.of(OLD)).start(3);
            assertThat(trio.node(3).service(OLD).withDeadline(patient).write("k", new Pay(1)))
                    .isEqualTo(1);

            trio.hosting(Services.of(OLD, added)).stop(1);
            trio.start(1);
            CompletableFuture<Long> waiting =
                    trio.node(1).service(added).withDeadline(patient).writeAsync("k", new Pay(5));
            for (int node = 2; node <= 3; node++) {
                assertThat(waiting).isNotDone();
                trio.stop(node);
                trio.start(node);
            }
            assertThat(waiting.get()).isEqualTo(5);
        }
    }
}
