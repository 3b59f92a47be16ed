package dev.quorate.peers.queries;

import dev.quorate.node.Founders;
import dev.quorate.node.Queries;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.store.TableClient;
import dev.quorate.tables.store.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Three Quorate nodes with tables and default settings. Node 1 runs in this process, and
/// coordinates all queries.
final class TableCluster implements AutoCloseable {
    static final int NODES = 3;
    static final int GROUPS = 16;

    private static final Duration DEADLINE = Duration.ofMinutes(2);

    private final ChildJvms children;
    private final Quorate node;
    private final TableClient client;
    private final Map<Integer, SalesTable> sales = new HashMap<>();

    TableCluster(Path directory, int groups) throws IOException {
        List<Founders.Founder> founders = new ArrayList<>();
        for (String address : ChildJvms.freeAddresses(NODES)) {
            founders.add(
                    new Founders.Founder(
                            directory.resolve("node-" + (founders.size() + 1)),
                            address,
                            "",
                            "",
                            Map.of()));
        }
        Founders.prepare(new Founders.Plan(founders, groups, NODES, directory.resolve("ca")));
        children = new ChildJvms(directory.resolve("quorate"));
        try {
            for (Founders.Founder founder : founders.subList(1, NODES)) {
                children.start(TableCluster.class, List.of(founder.directory().toString()));
            }
            node = start(founders.getFirst().directory());
            children.awaitReady();
        } catch (IOException | RuntimeException failure) {
            children.close();
            throw failure;
        }
        client = new TableClient(node);
    }

    /// Runs node 2 or 3 from its directory.
    public static void main(String[] arguments) throws IOException {
        ChildJvms.serve(() -> {
            var _ = start(Path.of(arguments[0]));
        });
    }

    private static Quorate start(Path own) {
        Quorate started =
                Quorate.start(
                        QuorateConfig.load(own),
                        Tables.in(own.resolve("data"), GatherLatency.ECHO));
        if (!started.awaitReady(ChildJvms.START_LIMIT)) {
            String state = started.lifecycle().describe();
            started.close();
            throw new IllegalStateException(own.getFileName() + " is not ready: " + state);
        }
        started.queries()
                .register(
                        GatherLatency.EMPTY, GatherLatency.stalling(started.view().self().value()));
        return started;
    }

    Quorate node() {
        return node;
    }

    TableClient client() {
        return client;
    }

    /// Queries whose deadline is long enough for a slow machine.
    Queries queries() {
        return node.queries().within(DEADLINE);
    }

    private void load(Table table, Stream<Row> rows) {
        client.load(table, rows.iterator(), _ -> {});
    }

    /// The table with this many rows, which is loaded on first use.
    SalesTable sales(int rows) {
        return sales.computeIfAbsent(
                rows,
                _ -> {
                    SalesTable created = new SalesTable(rows);
                    load(created.table(), IntStream.range(0, rows).mapToObj(created::row));
                    return created;
                });
    }

    @Override
    public void close() throws IOException {
        try (children) {
            node.close();
        }
    }
}
