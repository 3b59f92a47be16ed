package dev.quorate.internal.indexes;

import dev.quorate.api.StateScan;
import dev.quorate.internal.entities.FrozenEntities;
import dev.quorate.internal.entities.GroupTables;
import dev.quorate.internal.entities.LaneRows;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.views.LastWrites;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The tables of one replica.
final class ReplicaTables implements GroupTables {
    final UnfitValues unfit;

    /// Null if it keeps none.
    final @Nullable ReplicaIndexes indexes;

    private final HostedTables host;
    private final GroupId group;
    private final Source machine;
    private final LastWrites lastWrites = new LastWrites();
    private final ChangedValues values = new ChangedValues();

    /// What the present batch has written.
    private final Set<String> writtenTables = new HashSet<>();

    private final BitSet writtenVShards = new BitSet();
    private boolean isClosed;

    /// @param environment null to keep no indexes
    ReplicaTables(
            HostedTables host,
            GroupId group,
            Source machine,
            @Nullable IndexEnvironment environment,
            BooleanSupplier isDiskLow) {
        this.host = host;
        this.group = group;
        this.machine = machine;
        unfit =
                new UnfitValues(
                        environment == null ? () -> 0 : environment::nanos, machine::suspect);
        indexes =
                environment == null || host.indexes.isEmpty()
                        ? null
                        : new ReplicaIndexes(
                                group,
                                machine,
                                environment,
                                host.indexes,
                                unfit,
                                isDiskLow,
                                host::replicaCount);
    }

    /// Any thread.
    List<GroupIndexer> indexers() {
        return indexes == null ? List.of() : indexes.indexers();
    }

    @Override
    public void replacing(EntityName name, EntityHead old, EntityHead next) {
        if (!host.tablesOf(name.type()).isEmpty()) {
            ChangedValues.Change change = new ChangedValues.Change(name, old, next);
            values.add(change);
            if (indexes != null) {
                indexes.replacing(change);
            }
        }
    }

    @Override
    public void changed(Bytes row, Optional<Bytes> value) {
        int vshard = Rows.shardOf(row);
        if (vshard >= 0) {
            writtenVShards.set(vshard);
            if (Rows.isEntityRow(row)) {
                EntityName name = Rows.entityOf(row);
                writtenTables.addAll(host.tablesOf(name.type()));
                unfit.written(name);
            } else if (Rows.isElementRow(row)) {
                writtenTables.addAll(host.collections);
                unfit.elementWritten(vshard);
            }
        }
    }

    @Override
    public void applied(long index) {
        writtenVShards.stream().forEach(vshard -> lastWrites.add("", new VShardId(vshard), index));
        writtenTables.forEach(
                table -> lastWrites.add(table, new VShardId(writtenVShards.nextSetBit(0)), index));
        writtenTables.clear();
        writtenVShards.clear();
        values.applied(index);
        if (indexes != null) {
            indexes.applied();
        }
    }

    @Override
    public void restored() {
        values.clear();
        if (indexes != null) {
            indexes.restored();
        }
    }

    @Override
    public void durable(long index) {
        indexers().forEach(one -> one.durable(index));
    }

    @Override
    public void share(int groups) {
        if (indexes != null) {
            indexes.share(groups);
        }
    }

    @Override
    public FrozenEntities view(Supplier<FrozenEntities> opener) {
        IndexedView.Pins pins = indexes == null ? null : indexes.pin();
        FrozenEntities entities;
        try {
            entities = opener.get();
        } catch (RuntimeException failure) {
            Optional.ofNullable(pins).ifPresent(IndexedView.Pins::close);
            throw failure;
        }
        values.read(entities.rows().status().index());
        return new TablesView(
                entities,
                host,
                unfit,
                machine::count,
                indexes == null || pins == null ? null : indexes.view(entities.rows(), pins),
                /* changes= */ null);
    }

    @Override
    public FrozenEntities onLane(FrozenEntities entities, LaneRows lane) {
        values.read(entities.rows().status().index());
        return new TablesView(
                entities,
                host,
                unfit,
                machine::count,
                indexes == null ? null : indexes.onLane(entities.rows(), lane),
                index -> lane.onLane(() -> values.after(index)).flatMap(Function.identity()));
    }

    @Override
    public StateScan scan(StateScan rows) {
        return indexes == null ? rows : indexes.check(rows);
    }

    @Override
    public boolean purge(Object purge) {
        return indexes == null || indexes.purge(purge);
    }

    @Override
    public LastWrites lastWrites() {
        return lastWrites;
    }

    @Override
    public void close(boolean removes) {
        if (!isClosed) {
            isClosed = true;
            host.closed(group, this, removes);
        }
    }
}
