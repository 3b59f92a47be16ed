package dev.quorate.internal.indexes;

import dev.quorate.api.StateScan;
import dev.quorate.api.StorageFull;
import dev.quorate.internal.entities.GroupTables;
import dev.quorate.internal.entities.LaneRows;
import dev.quorate.internal.entity.wire.TableReport;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.rows.keyspace.KeyMarks;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The indexes of one replica: an indexer for the ordered ones, and one for those in Lucene. It
/// decides when these get newer rows: each time writes the group's row cache out. The lane owns it,
/// except where stated.
final class ReplicaIndexes {
    /// Without views, the indexes may lag by so many times the marks.
    private static final int IDLE_LAG_FACTOR = 16;

    private final GroupTables.Source machine;
    private final IndexEnvironment environment;
    private final List<ColumnIndex> indexes;
    private final Set<String> types;
    private final UnfitValues unfit;
    private final IntSupplier replicas;
    private final KeyMarks marks;
    private final TermRows terms;

    /// That of the ordered indexes first.
    private final List<Feed> feeds = new ArrayList<>(2);

    private ChangedKeys changed;
    private boolean isClosed;

    // the last purge, and the position of the marks at its start
    private @Nullable Object purge;
    private long purgedPosition;

    private volatile int share = 1;
    private volatile long readyNanos;

    /// An indexer, and the last rows that it has got.
    private static final class Feed {
        final GroupIndexer indexer;
        long offeredMarks;
        long offeredNanos;
        volatile KeyMarks.@Nullable Frozen offered;

        Feed(GroupIndexer indexer) {
            this.indexer = indexer;
        }
    }

    /// @param indexes at least one
    /// @param replicas how many share the memory of this node
    ReplicaIndexes(
            GroupId group,
            GroupTables.Source machine,
            IndexEnvironment environment,
            List<ColumnIndex> indexes,
            UnfitValues unfit,
            BooleanSupplier isDiskLow,
            IntSupplier replicas) {
        this.machine = machine;
        this.environment = environment;
        this.indexes = indexes;
        this.unfit = unfit;
        this.replicas = replicas;
        types = indexes.stream().map(one -> one.table().type().name()).collect(Collectors.toSet());
        marks = machine.mark(types);
        terms = new TermRows(group, machine.engine(), this::memoryBytes);
        changed = new ChangedKeys(marks.openRow(), environment.pace().changedMax());
        for (boolean isOrdered : List.of(true, false)) {
            List<ColumnIndex> own =
                    indexes.stream().filter(one -> one.isOrdered() == isOrdered).toList();
            if (!own.isEmpty()) {
                IndexStore.Place place =
                        isOrdered
                                ? TermStore.in(terms, own)
                                : DocumentStore.in(group, environment, own);
                feeds.add(
                        new Feed(
                                new GroupIndexer(
                                        group, environment, place, own, unfit, isDiskLow)));
            } else if (isOrdered) {
                removeTerms();
            }
        }
        readyNanos = environment.nanos();
        offerIfDue(1);
    }

    private void removeTerms() {
        try {
            terms.removeAll();
        } catch (StorageFull _) {
            // the next start removes them
        }
    }

    /// Any thread.
    List<GroupIndexer> indexers() {
        return feeds.stream().map(feed -> feed.indexer).toList();
    }

    /// See [GroupTables#share].
    void share(int groups) {
        share = groups;
        feeds.forEach(feed -> feed.indexer.share(groups));
    }

    private Feed feedOf(ColumnIndex index) {
        return index.isOrdered() ? feeds.getFirst() : feeds.getLast();
    }

    private void offer(Feed feed) {
        feed.offeredNanos = environment.nanos();
        try {
            MarkedRows rows =
                    new MarkedRows(machine.freeze(), marks.freeze(), changed.recent(indexes));
            feed.offeredMarks = marks.count();
            feed.offered = rows.marks();
            feed.indexer.offer(rows);
        } catch (StorageFull | GoneBack _) {
            // the machine's next write reports it
        }
    }

    private void offerIfDue(int lagFactor) {
        IndexEnvironment.Pace pace = environment.pace();
        for (Feed feed : isClosed ? List.<Feed>of() : feeds) {
            long lag = marks.count() - feed.offeredMarks;
            if ((lag > 0 && environment.nanos() - feed.offeredNanos >= pace.lagNanos())
                    || (lag >= (long) lagFactor * pace.lagMarks() && !feed.indexer.isBusy())
                    || feed.offered == null
                    || feed.indexer.needsRows()) {
                offer(feed);
            }
        }
    }

    /// An entity gets another value, and has its mark.
    void replacing(ChangedValues.Change change) {
        if (types.contains(change.name().type())) {
            changed.add(change, marks.openRow(), memoryBytes());
        }
    }

    /// This replica's part of [IndexEnvironment.Pace#cacheBytes]. Any thread.
    private long memoryBytes() {
        return environment.pace().cacheBytes() * share / Math.max(share, replicas.getAsInt());
    }

    /// A batch has ended.
    void applied() {
        long committed = Long.MAX_VALUE;
        long published = Long.MAX_VALUE;
        for (Feed feed : feeds) {
            committed = Math.min(committed, feed.indexer.committedPosition());
            published = Math.min(published, feed.indexer.state().position());
        }
        marks.committed(committed);
        changed.forget(published);
        offerIfDue(IDLE_LAG_FACTOR);
    }

    /// See [GroupTables#purge]. The marks have keys, too.
    boolean purge(Object next) {
        if (!next.equals(purge)) {
            purge = next;
            purgedPosition = marks.freeze().next();
            feeds.forEach(feed -> feed.indexer.purge());
            offerIfDue(1);
        }
        return feeds.stream().noneMatch(feed -> feed.indexer.isPurging())
                && !marks.hasRowsBefore(purgedPosition);
    }

    /// A snapshot has replaced the rows.
    void restored() {
        changed = new ChangedKeys(marks.freeze().next(), environment.pace().changedMax());
        feeds.forEach(feed -> feed.offered = null);
        offerIfDue(1);
    }

    /// What the indexers have now. It must precede the view of the rows, which has the terms too.
    IndexedView.Pins pin() {
        PinnedIndex.Terms ordered = null;
        PinnedIndex.Documents documents = null;
        for (Feed feed : feeds) {
            switch (feed.indexer.pin()) {
                case PinnedIndex.Terms own -> ordered = own;
                case PinnedIndex.Documents own -> documents = own;
                case null -> {}
            }
        }
        return new IndexedView.Pins(ordered, documents, environment::program);
    }

    /// The indexes for rows that were frozen just now, and after the pins were taken.
    FrozenIndexes view(FrozenRows rows, IndexedView.Pins pins) {
        FrozenIndexes view =
                new FrozenIndexes(
                        new MarkedRows(rows, marks.freeze(), RecentWrites.NONE),
                        pins,
                        unfit,
                        environment.pace().changedMax());
        offerIfDue(1);
        return view;
    }

    /// The indexes for the present rows.
    LaneIndexes onLane(FrozenRows rows, LaneRows lane) {
        offerIfDue(IDLE_LAG_FACTOR);
        return new LaneIndexes(
                rows,
                marks.present(),
                pin(),
                lane,
                new LaneIndexes.Replica(terms, changed, unfit, environment.pace()));
    }

    /// Adds the comparison of the indexes with their rows to a scan.
    StateScan check(StateScan rows) {
        IndexedView.Pins pins = pin();
        try {
            return new IndexCheck(
                    rows, view(machine.freeze(), pins), indexes, index -> feedOf(index).indexer);
        } catch (RuntimeException failure) {
            pins.close();
            throw failure;
        }
    }

    /// How far each index is. Any thread.
    List<TableReport.Index> progress() {
        long nowNanos = environment.nanos();
        List<TableReport.Index> all = new ArrayList<>();
        for (ColumnIndex index : indexes) {
            KeyMarks.Frozen offered = feedOf(index).offered;
            long rows = machine.count(index.table().type().name());
            IndexState.Progress own = feedOf(index).indexer.state().progress().get(index.field());
            boolean holds =
                    own != null
                            && offered != null
                            && own.fingerprint().equals(index.fingerprint(offered));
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

    /// Ends the indexers soon, and their writes to the engine now.
    void close() {
        isClosed = true;
        feeds.forEach(feed -> feed.indexer.close());
        terms.close();
    }
}
