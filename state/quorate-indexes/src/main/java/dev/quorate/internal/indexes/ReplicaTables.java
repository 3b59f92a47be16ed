package dev.quorate.internal.indexes;

import dev.quorate.api.StateScan;
import dev.quorate.api.StorageFull;
import dev.quorate.internal.entities.FrozenEntities;
import dev.quorate.internal.entities.GroupTables;
import dev.quorate.internal.entity.wire.TableReport;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.KeyMarks;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.internal.views.LastWrites;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The tables of one replica. It decides when the indexes get newer rows: each time writes the
/// group's row cache out.
final class ReplicaTables implements GroupTables {
    /// Without queries, the indexes may lag by so many times the marks.
    private static final int IDLE_LAG_FACTOR = 16;

    final UnfitValues unfit;
    private final HostedTables host;
    private final GroupId group;
    private final Source machine;
    private final LastWrites lastWrites = new LastWrites();

    /// What the present batch has written.
    private final Set<String> writtenTables = new HashSet<>();

    private final BitSet writtenVShards = new BitSet();

    private final @Nullable Indexing indexing;
    private long offeredMarks;
    private long offeredNanos;
    private boolean isClosed;

    /// The marks of the last rows that the indexes have got.
    private volatile KeyMarks.@Nullable Frozen offered;

    private volatile long readyNanos;

    private record Indexing(KeyMarks marks, GroupIndexer indexer, IndexEnvironment environment) {}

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
        indexing =
                environment == null || host.indexes.isEmpty()
                        ? null
                        : new Indexing(
                                machine.mark(
                                        host.indexes.stream()
                                                .map(one -> one.table().type().name())
                                                .collect(Collectors.toSet())),
                                new GroupIndexer(
                                        group, environment, host.indexes, unfit, isDiskLow),
                                environment);
        if (indexing != null) {
            readyNanos = indexing.environment().nanos();
            offer(indexing);
        }
    }

    @Nullable GroupIndexer indexer() {
        return indexing == null ? null : indexing.indexer();
    }

    private MarkedRows freeze(Indexing own) {
        return new MarkedRows(machine.freeze(), own.marks().freeze());
    }

    private void offer(Indexing own) {
        offeredNanos = own.environment().nanos();
        try {
            MarkedRows rows = freeze(own);
            offeredMarks = own.marks().count();
            offered = rows.marks();
            own.indexer().offer(rows);
        } catch (StorageFull | GoneBack _) {
            // the machine's next write reports it
        }
    }

    private void offerIfDue(int lagFactor) {
        if (indexing != null && !isClosed) {
            IndexEnvironment.Pace pace = indexing.environment().pace();
            long lag = indexing.marks().count() - offeredMarks;
            boolean isOld = indexing.environment().nanos() - offeredNanos >= pace.lagNanos();
            if ((isOld && lag > 0)
                    || (lag >= (long) lagFactor * pace.lagMarks() && !indexing.indexer().isBusy())
                    || offered == null
                    || indexing.indexer().needsRows()) {
                offer(indexing);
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
        if (indexing != null) {
            indexing.marks().committed(indexing.indexer().committedPosition());
        }
        offerIfDue(IDLE_LAG_FACTOR);
    }

    @Override
    public void restored() {
        offered = null;
        offerIfDue(1);
    }

    @Override
    public void durable(long index) {
        if (indexing != null) {
            indexing.indexer().durable(index);
        }
    }

    @Override
    public void share(int groups) {
        if (indexing != null) {
            indexing.indexer().share(groups);
        }
    }

    @Override
    public FrozenEntities view(FrozenEntities entities) {
        TablesView view = new TablesView(entities, host, unfit, machine::count, this::pin);
        offerIfDue(1);
        return view;
    }

    /// On the lane, so that the reader is no newer than the rows.
    private @Nullable IndexedView pin(FrozenRows rows) {
        PinnedIndex pinned = indexing == null ? null : indexing.indexer().pin();
        return indexing == null || pinned == null
                ? null
                : new IndexedView(
                        new MarkedRows(rows, indexing.marks().freeze()),
                        pinned,
                        indexing.environment().pace().changedMax());
    }

    @Override
    public StateScan scan(StateScan rows) {
        if (indexing == null) {
            return rows;
        }
        FrozenRows own = machine.freeze();
        IndexedView view = pin(own);
        if (view == null) {
            own.close();
            offerIfDue(1);
            return rows;
        }
        return new IndexCheck(rows, view, host.indexes, indexing.indexer());
    }

    @Override
    public LastWrites lastWrites() {
        return lastWrites;
    }

    /// How far each index is. Any thread.
    List<TableReport.Index> progress() {
        KeyMarks.Frozen marks = offered;
        if (indexing == null) {
            return List.of();
        }
        IndexState state = indexing.indexer().state();
        long nowNanos = indexing.environment().nanos();
        List<TableReport.Index> all = new ArrayList<>();
        for (ColumnIndex index : host.indexes) {
            long rows = machine.count(index.table().type().name());
            IndexState.Progress own = state.progress().get(index.field());
            boolean holds =
                    own != null
                            && marks != null
                            && own.fingerprint().equals(index.fingerprint(marks));
            long done = own != null && holds ? own.rows() : 0;
            all.add(
                    own != null && holds && own.isReady()
                            ? new TableReport.Index(index.name(), rows, rows, -1)
                            : new TableReport.Index(
                                    index.name(),
                                    rows,
                                    Math.min(rows, done),
                                    (nowNanos - readyNanos) / 1_000_000_000));
        }
        if (all.stream().allMatch(one -> one.buildingSeconds() < 0)) {
            readyNanos = nowNanos;
        }
        return List.copyOf(all);
    }

    @Override
    public void close(boolean removes) {
        if (!isClosed) {
            isClosed = true;
            host.closed(group, this, removes);
        }
    }
}
