package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.metadata.MetadataState;
import dev.quorate.node.Joiner;
import dev.quorate.node.Json;
import dev.quorate.node.Quorate;
import dev.quorate.service.MovableState;
import dev.quorate.service.ServiceCommand;
import dev.quorate.service.Services;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// [SystemCatalog] on real processes: its rows equal those that the node's own state gives.
@Tag("full")
class SystemCatalogIT {
    @TempDir Path directory;
    private List<ExampleProcess> nodes = List.of();

    @AfterEach
    void stop() {
        nodes.forEach(ExampleProcess::kill);
    }

    @Test
    void followsAJoinASplitACancelledMoveADecommissionAndKills() throws Exception {
        int port = ExamplesIT.freePorts();
        nodes = ExampleProcess.startThree(Program.class, directory, port);
        ExampleProcess first = nodes.getFirst();

        JoinToken token = JoinToken.parse(first.execute("token"));
        Joiner.join(
                new Joiner.Plan(
                        directory.resolve("node-4"),
                        token,
                        "127.0.0.1:" + (port + 3),
                        "",
                        "",
                        Map.of(),
                        Map.of()));
        nodes.add(new ExampleProcess(Program.class, directory, 4));
        ExampleProcess.startAll(nodes.subList(3, 4));
        awaitRows(first, "n4=member", "COMPLETE");

        first.execute("split");
        nodes.get(1).kill();
        awaitRows(first, "=g9");
        ExampleProcess.startAll(nodes.subList(1, 2));

        first.execute("cancel");
        awaitRows(first, "cancelled on request");

        first.execute("leave");
        first.kill();
        ExampleProcess.startAll(List.of(first));
        await().atMost(Duration.ofMinutes(2)).until(() -> !first.execute("rows").contains("n3="));
        for (ExampleProcess node : List.of(first, nodes.get(1), nodes.get(3))) {
            awaitRows(node, "n2=member, n4=member", "=g9", "cancelled on request");
            await().atMost(Duration.ofMinutes(2))
                    .untilAsserted(() ->
                            assertThat(node.execute("rows")).isEqualTo(node.execute("expected")));
        }
    }

    private static void awaitRows(ExampleProcess node, String... parts) {
        await().atMost(Duration.ofMinutes(2))
                .untilAsserted(() -> assertThat(node.execute("rows")).contains(parts));
    }

    /// A node with the applier, and an operator's commands.
    static final class Program {
        private static final GroupId GROUP = new GroupId(2);

        private Program() {}

        public static void main(String[] args) throws Exception {
            ExampleNode.run(
                    args,
                    Services.of(Json.service("names", Names::new)),
                    node -> {
                        Path file = Path.of(args[0], "tables-" + args[1]);
                        SystemCatalog tables = new SystemCatalog(file);
                        var _ = tables.follow(node);
                        return words ->
                                switch (words.getFirst()) {
                                    case "token" ->
                                            node.security()
                                                    .createToken(Duration.ofMinutes(5))
                                                    .text();
                                    case "split" -> node.vshards().split(new GroupId(1)).toString();
                                    case "cancel" -> cancelOneMove(node);
                                    case "leave" -> {
                                        node.membership().leave(new NodeId(3));
                                        yield "leaving";
                                    }
                                    case "expected" -> {
                                        SystemCatalog fresh =
                                                new SystemCatalog(Path.of(file + "-expected"));
                                        fresh.install(new MetadataState(node.metadata().view()));
                                        yield fresh.toString();
                                    }
                                    default -> tables.toString();
                                };
                    });
        }

        /// Causes a move and cancels it. Fails if the move was faster; the test then tries again.
        private static String cancelOneMove(Quorate node) {
            NodeId member =
                    node.metadata().view().routing().group(GROUP).members().getFirst().node();
            node.vshards().constrain(GROUP, "node!=" + member.value());
            await().atMost(Duration.ofMinutes(1))
                    .pollInterval(Duration.ofMillis(5))
                    .until(() ->
                            node.metadata().view().routing().group(GROUP).memberOn(member) == null);
            node.membership().cancelMove(GROUP);
            node.vshards().constrain(GROUP, "");
            return "cancelled";
        }
    }

    /// A service whose groups can be split.
    static final class Names implements MovableState<String, Void, String, Map<String, String>> {
        private final Map<String, String> names = new TreeMap<>();

        @Override
        public String apply(ServiceCommand<String> set) {
            return names.put(set.key(), set.command());
        }

        @Override
        public String query(String key, Void unused) {
            return names.get(key);
        }

        @Override
        public Map<String, String> save() {
            return names;
        }

        @Override
        public Map<String, String> save(String key) {
            return Map.of(key, names.get(key));
        }

        @Override
        public void load(Map<String, String> saved) {
            names.putAll(saved);
        }

        @Override
        public void add(Map<String, String> saved) {
            names.putAll(saved);
        }

        @Override
        public Set<String> keys() {
            return names.keySet();
        }

        @Override
        public void remove(String key) {
            names.remove(key);
        }
    }
}
