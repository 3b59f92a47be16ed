package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.internal.node.health.Problem;
import dev.quorate.service.Service;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.ServiceState;
import dev.quorate.service.Services;
import dev.quorate.service.TransactionalState;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A service outgrows its budget, is reported, refuses to grow, and is freed.
@Tag("full")
class ServiceMemoryTest {
    private static final String ROW = "x".repeat(20_000);
    private static final Duration PATIENT = Duration.ofMinutes(1);
    private static final Service<String, Void, Integer> ROWS =
            Json.service("rows", MovableRows::new);
    private static final Service<String, Void, Integer> WHOLE = Json.service("whole", Rows::new);

    /// An empty command deletes its key.
    private static class Rows implements ServiceState<String, Void, Integer, Map<String, String>> {
        final Map<String, String> rows = new TreeMap<>();

        @Override
        public Integer apply(ServiceCommand<String> put) {
            rows.put(put.key(), put.command());
            rows.remove(put.key(), "");
            return put.command().length();
        }

        @Override
        public boolean freesMemory(String command) {
            return command.equals("tombstone");
        }

        @Override
        public Integer query(String key, Void unused) {
            return rows.getOrDefault(key, "").length();
        }

        @Override
        public Map<String, String> save() {
            return rows;
        }

        @Override
        public void load(Map<String, String> saved) {
            rows.putAll(saved);
        }
    }

    private static final class MovableRows extends Rows
            implements TransactionalState<String, Void, Integer, Map<String, String>> {
        @Override
        public Collection<String> keys() {
            return rows.keySet();
        }

        @Override
        public Map<String, String> save(String key) {
            return Map.of(key, rows.getOrDefault(key, ""));
        }

        @Override
        public void add(Map<String, String> saved) {
            load(saved);
        }

        @Override
        public void remove(String key) {
            rows.remove(key);
        }
    }

    @TempDir Path directory;

    @Test
    void theBudgetOfOneNodeLimitsWritesThroughAnother() throws Exception {
        List<String> addresses =
                List.of(Trio.freeAddress(), Trio.freeAddress(), Trio.freeAddress());
        try (Trio trio =
                new Trio(
                                directory,
                                addresses,
                                node -> Map.of("services.memory", node == 3 ? "1MiB" : "1GiB"))
                        .hosting(Services.of(ROWS, WHOLE))) {
            trio.startAll();
            Quorate node = trio.node(1);

            fill(node, ROWS, WHOLE);
            assertThat(trio.node(3).serviceSizes().bytes().get("rows"))
                    .isBetween(1_100_000L, 1_300_000L);
            assertThatThrownBy(() -> node.transact(List.of("t"), tx -> tx.write(ROWS, "t", ROW)))
                    .isInstanceOf(ServiceFullException.class);
            assertThat(node.service(ROWS).read("t")).isZero();
            int left = node.transact(List.of("{a}0"), tx -> tx.write(ROWS, "{a}0", "shorter"));
            assertThat(left).isEqualTo(7);
            free(node, ROWS);

            fill(node, WHOLE, ROWS);
            trio.stop(3);
            Trio.patiently().until(() -> node.internal().serviceBudget().excess("whole") == null);
            trio.start(3);
            Trio.patiently().until(() -> node.internal().serviceBudget().excess("whole") != null);
            free(node, WHOLE);
        }
    }

    private static void fill(
            Quorate node,
            Service<String, Void, Integer> service,
            Service<String, Void, Integer> other) {
        var client = node.service(service).withDeadline(PATIENT);
        client.write("{a}0", ROW);
        client.write("{a}1", ROW.repeat(40));
        Trio.patiently().until(() -> severities(node).equals(List.of(Problem.Severity.WARNING)));
        client.write("{a}2", ROW.repeat(20));
        Trio.patiently()
                .until(() -> node.internal().serviceBudget().excess(service.name()) != null);

        assertThat(severities(node)).containsExactly(Problem.Severity.CRITICAL);
        assertThatThrownBy(() -> client.write("{a}3", ROW))
                .isInstanceOf(ServiceFullException.class)
                .hasMessageContainingAll(service.name(), "n3", "services.memory");
        assertThat(client.read("{a}3")).isZero();
        assertThat(client.write("{a}4", "tombstone")).isPositive();
        assertThat(node.service(other).withDeadline(PATIENT).write("other", "small")).isEqualTo(5);
    }

    private static void free(Quorate node, Service<String, Void, Integer> service) {
        var client = node.service(service).withDeadline(PATIENT);
        client.write("{a}1", "");
        client.write("{a}2", "");
        Trio.patiently()
                .until(() ->
                        severities(node).isEmpty()
                                && node.internal().serviceBudget().excess(service.name()) == null);
        assertThat(client.write("{a}3", "again")).isEqualTo(5);
    }

    private static List<Problem.Severity> severities(Quorate node) {
        return node.internal().health().problems(Duration.ZERO).problems().stream()
                .filter(problem -> problem.kind() == Problem.Kind.SERVICE_MEMORY)
                .map(Problem::severity)
                .toList();
    }
}
