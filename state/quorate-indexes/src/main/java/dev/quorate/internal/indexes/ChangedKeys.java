package dev.quorate.internal.indexes;

import dev.quorate.internal.query.BoundedOperation;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keys of one replica that its indexes may not have yet, and the entries that bounded queries
/// have derived of them. So a replica examines a write once for all its queries (rule P2). The lane
/// owns it.
final class ChangedKeys {
    /// With more memory in the entries of one index, its indexer is stuck.
    private static final long BYTES_MAX = 16 << 20;

    private final int changedMax;
    private final List<EntityWrite> changes = new ArrayList<>();
    private final Map<String, Follower<RecentTerms>> terms = new HashMap<>();
    private final Map<String, Follower<RecentDocuments>> documents = new HashMap<>();

    /// How many changes were dropped from the front.
    private long dropped;

    /// It has all changes from this position on.
    private long firstPosition;

    private long valueBytes;

    /// The entries of one index, for the changes since one of its states.
    final class Follower<R extends RecentEntries> {
        final R entries;

        private final PinnedIndex since;
        private final String type;

        /// The number of the next change, counted from the first that ever was.
        private long next = dropped;

        private long bytes;

        private Follower(R entries, PinnedIndex since, ColumnIndex index) {
            this.entries = entries;
            this.since = since;
            type = index.table().type().name();
            while (!isAtEnd() && change().position < since.state().position()) {
                next++;
            }
        }

        private boolean isAtEnd() {
            return next == dropped + changes.size();
        }

        private EntityWrite change() {
            return changes.get((int) (next - dropped));
        }

        /// The next key that needs its entry; empty for none.
        Optional<String> pending() {
            while (!isAtEnd() && !change().name.type().equals(type)) {
                next++;
            }
            return isAtEnd() ? Optional.empty() : Optional.of(change().name.name().toUtf8());
        }

        /// Takes the entry of the key from [#pending], and returns the next one.
        Optional<String> derived(String key, ColumnIndex.@Nullable Entry entry) {
            try {
                bytes += entries.put(key, entry);
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            next++;
            if (bytes > BYTES_MAX) {
                forget(changes.getLast().position + 1);
                throw BoundedOperation.exceeded();
            }
            return pending();
        }
    }

    /// @param position from which on the changes will be added
    ChangedKeys(long position, int changedMax) {
        firstPosition = position;
        this.changedMax = changedMax;
    }

    /// @param bytesMax of the values that it keeps for the indexers
    void add(ChangedValues.Change change, long position, long bytesMax) {
        changes.add(
                new EntityWrite(
                        change.name(),
                        position,
                        valueBytes + change.bytes() > bytesMax ? null : change));
        valueBytes += changes.getLast().bytes;
        if (changes.size() > changedMax) {
            forget(position + 1);
        }
    }

    /// The changes so far.
    RecentWrites recent(List<ColumnIndex> indexes) {
        return new RecentWrites(firstPosition, List.copyOf(changes), indexes);
    }

    /// Drops the changes before a position, and the entries that count on them.
    void forget(long position) {
        if (position <= firstPosition) {
            return;
        }
        firstPosition = position;
        int count = 0;
        while (count < changes.size() && changes.get(count).position < position) {
            valueBytes -= changes.get(count++).bytes;
        }
        changes.subList(0, count).clear();
        dropped += count;
        terms.values().removeIf(one -> !reaches(one.since));
        documents.values().removeIf(one -> !reaches(one.since));
    }

    private boolean reaches(PinnedIndex pinned) {
        return pinned.state().position() >= firstPosition;
    }

    /// Empty if it lacks some of the changes since that state.
    Optional<Follower<RecentTerms>> follow(
            GroupId group, ColumnIndex index, PinnedIndex.Terms pinned) {
        return follow(
                terms,
                index,
                pinned,
                since -> since.state().position() == pinned.state().position(),
                () -> new RecentTerms(new TermLayout(group, index)));
    }

    /// The same for documents, which are compared with one reader.
    Optional<Follower<RecentDocuments>> follow(ColumnIndex index, PinnedIndex.Documents pinned) {
        return follow(
                documents,
                index,
                pinned,
                since ->
                        since.state().position() == pinned.state().position()
                                && ((PinnedIndex.Documents) since).reader().equals(pinned.reader()),
                () -> new RecentDocuments(index, pinned.reader()));
    }

    private <R extends RecentEntries> Optional<Follower<R>> follow(
            Map<String, Follower<R>> all,
            ColumnIndex index,
            PinnedIndex pinned,
            Predicate<PinnedIndex> isSame,
            Supplier<R> empty) {
        if (!reaches(pinned)) {
            return Optional.empty();
        }
        return Optional.of(
                all.compute(
                        index.field(),
                        (_, known) ->
                                known != null && isSame.test(known.since)
                                        ? known
                                        : new Follower<>(empty.get(), pinned, index)));
    }
}
