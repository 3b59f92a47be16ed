package dev.quorate.metadata;

import static dev.quorate.metadata.MetadataOutcome.Code.EXPIRED;
import static dev.quorate.metadata.MetadataOutcome.Code.LIMIT_REACHED;
import static dev.quorate.metadata.MetadataOutcome.Code.STALE;

import dev.quorate.internal.metadata.SortedTable;
import dev.quorate.metadata.MetadataOutcome.Rejected;
import dev.quorate.types.Bytes;
import dev.quorate.types.RequestId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The changes of the embedding application's catalog, as part of group 0's state: a node that
/// joins late or was away for long gets all of them. The application shortens it with a
/// [CatalogEntry.Checkpoint]. Immutable.
public final class CatalogHistory {
    /// A history without changes.
    public static final CatalogHistory EMPTY =
            new CatalogHistory(0, 0, Bytes.EMPTY, SortedTable.empty(), SortedTable.empty(), 0);

    /// Maximum size of the kept entries and the checkpoint, in bytes.
    public static final int BYTES_MAX = 16 << 20;

    /// Maximum number of [CatalogEntry.Once] entries that have not expired.
    public static final int PROPOSALS_MAX = 65_536;

    private static final int ENTRY_BYTES = 32;

    private final long begins;
    // entries between the last change that the checkpoint includes and `begins`; 0 if not known
    private final long gap;
    private final Bytes checkpoint;
    private final SortedTable<Long, CommittedEntry> entries;
    private final SortedTable<RequestId, RequestId> proposals;
    private final long bytes;

    private CatalogHistory(
            long begins,
            long gap,
            Bytes checkpoint,
            SortedTable<Long, CommittedEntry> entries,
            SortedTable<RequestId, RequestId> proposals,
            long bytes) {
        this.begins = begins;
        this.gap = gap;
        this.checkpoint = checkpoint;
        this.entries = entries;
        this.proposals = proposals;
        this.bytes = bytes;
    }

    /// All changes after this index are kept.
    public long begins() {
        return begins;
    }

    /// The whole catalog as of [#begins()], in the application's format; empty if there was no
    /// checkpoint.
    public Bytes checkpoint() {
        return checkpoint;
    }

    /// The entries with changes after an index, in order.
    public List<CommittedEntry> entriesAfter(long index) {
        return entries.valuesFrom(index + 1, _ -> true);
    }

    /// Whether the catalog has a change after an index. A checkpoint from before cluster version 4
    /// counts as one.
    public boolean hasChangedAfter(long index) {
        return index < begins - gap
                || (index < Long.MAX_VALUE && !entriesAfter(index, 1).isEmpty());
    }

    public long gap() {
        return gap;
    }

    public CatalogHistory withGap(long next) {
        return new CatalogHistory(begins, next, checkpoint, entries, proposals, bytes);
    }

    /// Index of the last change up to an index that is not before [#begins()].
    public long lastChangeUpTo(long index) {
        List<CommittedEntry> included = entries.valuesFrom(0L, entry -> entry.index() <= index);
        return included.isEmpty() ? begins - gap : included.getLast().index();
    }

    /// An entry as it is kept: without its conditions, which were checked and are no changes.
    public static MetadataEntry withoutConditions(MetadataEntry entry) {
        return switch (entry) {
            case CatalogEntry.Once once ->
                    new CatalogEntry.Once(
                            once.id(), withoutConditions(once.entry()), once.unknown());
            case MetadataEntry.Batch batch ->
                    new MetadataEntry.Batch(
                            batch.entries().stream()
                                    .filter(child -> !(child instanceof CatalogEntry.Unchanged))
                                    .map(CatalogHistory::withoutConditions)
                                    .toList(),
                            batch.unknown());
            case MetadataEntry other -> other;
        };
    }

    /// The first `limit` of [#entriesAfter(long)].
    public List<CommittedEntry> entriesAfter(long index, int limit) {
        int[] left = {limit};
        return entries.valuesFrom(index + 1, _ -> left[0]-- > 0);
    }

    /// The proposals that were applied and have not expired.
    public List<RequestId> proposals() {
        return proposals.values();
    }

    /// The reason why an entry that is to be applied once is rejected; null if it is not.
    public static @Nullable Rejected refusal(CatalogHistory history, RequestId id, long nowMicros) {
        if (id.expiresAtMicros() < nowMicros) {
            return new Rejected(EXPIRED, "proposal " + id + " has expired");
        }
        return history.proposals.size() < PROPOSALS_MAX
                ? null
                : new Rejected(LIMIT_REACHED, "too many changes of the catalog in half an hour");
    }

    public boolean hasApplied(RequestId id) {
        return proposals.get(id) != null;
    }

    public CatalogHistory withApplied(RequestId id) {
        return new CatalogHistory(begins, gap, checkpoint, entries, proposals.with(id, id), bytes);
    }

    /// A history without the proposals that have expired.
    public CatalogHistory withoutExpired(long nowMicros) {
        SortedTable<RequestId, RequestId> next = proposals;
        for (RequestId old :
                proposals.valuesFrom(
                        new RequestId(0, 0), one -> one.expiresAtMicros() < nowMicros)) {
            next = next.without(old);
        }
        return new CatalogHistory(begins, gap, checkpoint, entries, next, bytes);
    }

    /// A history with one more entry; null if there is no room for it.
    public @Nullable CatalogHistory with(CommittedEntry entry) {
        long next = bytes + ENTRY_BYTES + entry.data().length();
        return next > BYTES_MAX
                ? null
                : new CatalogHistory(
                        begins,
                        gap,
                        checkpoint,
                        entries.with(entry.index(), entry),
                        proposals,
                        next);
    }

    /// A history whose entries after `index` are kept from now on.
    public CatalogHistory beginningAt(long index) {
        return new CatalogHistory(index, 0, checkpoint, entries, proposals, bytes);
    }

    /// Replaces the entries up to an index by a checkpoint.
    ///
    /// @return the new history, or null and a refusal
    public static Checked checked(
            CatalogHistory history, CatalogEntry.Checkpoint checkpoint, long lastIndex) {
        if (checkpoint.upTo() < history.begins || checkpoint.upTo() > lastIndex) {
            return new Checked(
                    history,
                    new Rejected(
                            STALE,
                            "a checkpoint of entry %d: changes are kept from %d to %d"
                                    .formatted(checkpoint.upTo(), history.begins, lastIndex)));
        }
        CatalogHistory next =
                new CatalogHistory(
                        checkpoint.upTo(),
                        0,
                        checkpoint.catalog(),
                        SortedTable.empty(),
                        history.proposals,
                        ENTRY_BYTES + checkpoint.catalog().length());
        for (CommittedEntry entry : history.entriesAfter(checkpoint.upTo())) {
            CatalogHistory more = next.with(entry);
            if (more == null) {
                return new Checked(history, full());
            }
            next = more;
        }
        return new Checked(next, null);
    }

    /// The result of a checkpoint.
    public record Checked(CatalogHistory history, @Nullable Rejected refusal) {}

    public static Rejected full() {
        return new Rejected(
                LIMIT_REACHED,
                "the changes of the catalog take more than %d bytes: propose a checkpoint"
                        .formatted(BYTES_MAX));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof CatalogHistory that
                        && begins == that.begins
                        && gap == that.gap
                        && checkpoint.equals(that.checkpoint)
                        && entries.equals(that.entries)
                        && proposals.equals(that.proposals));
    }

    @Override
    public int hashCode() {
        return 31 * Long.hashCode(begins) + entries.hashCode();
    }

    @Override
    public String toString() {
        return "CatalogHistory[" + entries.size() + " entries after " + begins + "]";
    }

    /// What counts towards [#BYTES_MAX].
    public long bytes() {
        return bytes;
    }
}
