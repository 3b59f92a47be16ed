package dev.quorate.internal.indexes;

import dev.quorate.internal.entities.GroupTables;
import dev.quorate.internal.entities.TableHost;
import dev.quorate.internal.entity.wire.TableReport;
import dev.quorate.internal.node.call.HandlerContext;
import dev.quorate.query.QueryFunction;
import dev.quorate.tables.Table;
import dev.quorate.tables.store.Tables;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The tables of entities on one node. Thread-safe.
public final class HostedTables implements TableHost {

    final Map<String, TableDefinition> tables = new TreeMap<>();
    final List<ColumnIndex> indexes = new ArrayList<>();

    /// The names of the tables of collections.
    final List<String> collections = new ArrayList<>();

    private final Map<String, List<ColumnIndex>> byTable = new HashMap<>();
    private final Map<String, List<String>> byType = new HashMap<>();
    private final Map<GroupId, ReplicaTables> replicas = new ConcurrentSkipListMap<>();

    /// By group, the end of the last use of its files.
    private final Map<GroupId, CompletableFuture<Void>> released = new HashMap<>();

    private volatile @Nullable IndexEnvironment environment;

    /// Hosts these tables.
    ///
    /// @throws IllegalArgumentException if two have the same name
    public HostedTables(List<TableDefinition> all) {
        for (TableDefinition table : all) {
            String name = table.table().name();
            if (tables.put(name, table) != null) {
                throw new IllegalArgumentException(
                        "there are two tables " + name + ": declare one with all columns");
            }
            byType.computeIfAbsent(table.type().name(), _ -> new ArrayList<>()).add(name);
            byTable.put(name, ColumnIndex.of(table));
            indexes.addAll(indexesOf(table.table()));
            if (table.collection() != null) {
                collections.add(name);
            }
        }
    }

    List<ColumnIndex> indexesOf(Table asked) {
        return byTable.getOrDefault(asked.name(), List.of());
    }

    int replicaCount() {
        return replicas.size();
    }

    List<String> tablesOf(String type) {
        return byType.getOrDefault(type, List.of());
    }

    @Override
    public void requireFit(
            String type,
            String collection,
            @Nullable Object key,
            Object next,
            Supplier<@Nullable Bytes> stored) {
        for (String name : tablesOf(type)) {
            TableDefinition table = Objects.requireNonNull(tables.get(name));
            if (table.collectionName().equals(collection) && next != null) {
                table.requireFit(key, next, stored);
            }
        }
    }

    @Override
    public void keepIndexesIn(Path directory) {
        runIn(
                new IndexDisk(
                        directory,
                        tables.values().stream().anyMatch(TableDefinition::hasFunctions)));
    }

    /// Keeps the indexes in another environment; before the first machine opens.
    public void runIn(IndexEnvironment next) {
        environment = next;
    }

    @Override
    public boolean hasIndexes() {
        return !indexes.isEmpty();
    }

    @Override
    public GroupTables open(
            GroupId group, GroupTables.Source machine, Supplier<HandlerContext> context) {
        Optional.ofNullable(replicas.get(group))
                .ifPresent(former -> closed(group, former, /* removes= */ false));
        ReplicaTables opened =
                new ReplicaTables(
                        this, group, machine, environment, () -> context.get().isDiskLow());
        replicas.put(group, opened);
        List<GroupIndexer> indexers = opened.indexers();
        if (hasIndexes() && indexes.stream().allMatch(ColumnIndex::isOrdered)) {
            discard(group); // the files of an earlier program
        }
        if (!indexers.isEmpty()) {
            afterLastUse(
                    group,
                    () -> {
                        indexers.forEach(GroupIndexer::start);
                        return CompletableFuture.allOf(
                                indexers.stream()
                                        .map(one -> one.ended)
                                        .toArray(CompletableFuture<?>[]::new));
                    });
        }
        return opened;
    }

    private synchronized void afterLastUse(GroupId group, Supplier<CompletableFuture<Void>> use) {
        released.values().removeIf(CompletableFuture::isDone);
        released.put(
                group,
                released.getOrDefault(group, CompletableFuture.completedFuture(null))
                        .thenCompose(_ -> use.get()));
    }

    void closed(GroupId group, ReplicaTables replica, boolean removes) {
        if (replicas.remove(group, replica)) {
            Optional.ofNullable(replica.indexes).ifPresent(ReplicaIndexes::close);
            if (removes) {
                discard(group);
            }
        }
    }

    @Override
    public void discard(GroupId group) {
        IndexEnvironment files = environment;
        if (files != null) {
            afterLastUse(
                    group,
                    () ->
                            CompletableFuture.runAsync(
                                    () -> files.remove(group), task -> files.schedule(0, task)));
        }
    }

    @Override
    public void keepOnly(List<GroupId> hosted) {
        IndexEnvironment files = environment;
        if (files != null && hasIndexes()) {
            files.stored().stream().filter(group -> !hosted.contains(group)).forEach(this::discard);
        }
    }

    @Override
    public List<QueryFunction<?, ?>> functions() {
        return Tables.FAMILIES;
    }

    @Override
    public TableReport report() {
        Map<String, TableReport.Index> progress = new TreeMap<>();
        Map<String, String> unfit = new TreeMap<>();
        List<String> failures = new ArrayList<>();
        long bytes = 0;
        boolean isOutdated = false;
        for (ReplicaTables replica : replicas.values()) {
            (replica.indexes == null ? List.<TableReport.Index>of() : replica.indexes.progress())
                    .forEach(one ->
                            progress.merge(
                                    one.name(),
                                    one,
                                    (a, b) ->
                                            new TableReport.Index(
                                                    a.name(),
                                                    a.rows() + b.rows(),
                                                    a.doneRows() + b.doneRows(),
                                                    Math.max(
                                                            a.buildingSeconds(),
                                                            b.buildingSeconds()))));
            replica.unfit.all().forEach(unfit::putIfAbsent);
            for (GroupIndexer indexer : replica.indexers()) {
                bytes += indexer.bytes();
                indexer.unfit().forEach(unfit::putIfAbsent);
                isOutdated |= indexer.isOutdated();
                failures.add(indexer.failure());
            }
        }
        return new TableReport(
                List.copyOf(progress.values()),
                bytes,
                failures.stream().filter(one -> !one.isEmpty()).limit(3).toList(),
                unfit.values().stream().distinct().toList(),
                isOutdated);
    }

    @Override
    public void close() {
        replicas.forEach((group, replica) -> closed(group, replica, /* removes= */ false));
        Optional.ofNullable(environment).ifPresent(IndexEnvironment::close);
    }
}
