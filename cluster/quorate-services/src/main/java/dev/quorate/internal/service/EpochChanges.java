package dev.quorate.internal.service;

import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The changes that a vShard had in one epoch, which is one period with one owner. All indexes
/// belong to that owner's log.
final class EpochChanges {
    private static final int DROPPED_BYTES = 32;

    private record Dropped(long fingerprint, long index) {}

    private final long epoch;
    private final GroupId group;
    private final long firstIndex;
    private final List<Dropped> dropped = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private long floor;
    private @Nullable Change ofAnyKey;
    private long lastIndex;
    private long bytes;

    /// @param firstIndex the entry with which the vShard began to arrive; 0 if that is not known
    /// @param floor nothing is known about the changes up to this index
    /// @param ofAnyKey see [KeyHistory#addForAnyKey]
    EpochChanges(
            long epoch, GroupId group, long firstIndex, long floor, @Nullable Change ofAnyKey) {
        this.epoch = epoch;
        this.group = group;
        this.firstIndex = firstIndex;
        this.floor = floor;
        this.ofAnyKey = ofAnyKey;
    }

    long epoch() {
        return epoch;
    }

    GroupId group() {
        return group;
    }

    long firstIndex() {
        return firstIndex;
    }

    /// Index of the last change, kept or not.
    long lastIndex() {
        return Math.max(Math.max(floor, lastIndex), ofAnyKey == null ? 0 : ofAnyKey.index());
    }

    @Nullable Change ofAnyKey() {
        return ofAnyKey;
    }

    /// Approximate memory.
    void forget(Predicate<Change> isForgotten) {
        bytes -= changes.stream().filter(isForgotten).mapToLong(Change::bytes).sum();
        changes.removeIf(isForgotten);
    }

    long bytes() {
        return bytes;
    }

    void add(Change change) {
        changes.add(change);
        bytes += change.bytes();
        lastIndex = Math.max(lastIndex, change.index());
    }

    void addDropped(long fingerprint, long index) {
        dropped.add(new Dropped(fingerprint, index));
        bytes += DROPPED_BYTES;
        lastIndex = Math.max(lastIndex, index);
    }

    /// Adds the changes of the same epoch that follow these. Adding them twice has no effect.
    void append(EpochChanges later) {
        long known = lastIndex();
        if (later.floor > known) {
            floor = later.floor;
        }
        later.dropped.stream()
                .filter(one -> one.index() > known)
                .forEach(one -> addDropped(one.fingerprint(), one.index()));
        later.changes.stream().filter(change -> change.index() > known).forEach(this::add);
        ofAnyKey = later.ofAnyKey == null ? ofAnyKey : later.ofAnyKey;
    }

    /// Replaces the changes by the fingerprints of their keys.
    void dropContents() {
        for (Change change : changes) {
            bytes -= change.bytes();
            addDropped(DroppedChanges.fingerprint(change.key()), change.index());
        }
        changes.clear();
    }

    /// Keeps only the index of the last change.
    void dropAll() {
        floor = Math.max(floor, lastIndex);
        changes.clear();
        dropped.clear();
        bytes = 0;
    }

    /// An index after which all changes of the key are kept.
    long completeAfter(long fingerprint) {
        return dropped.stream()
                .filter(one -> one.fingerprint() == fingerprint)
                .mapToLong(Dropped::index)
                .reduce(floor, Math::max);
    }

    /// The kept changes of a key after an index.
    List<Change> kept(long after, Bytes key) {
        return changes.stream()
                .filter(change -> change.index() > after && change.key().equals(key))
                .toList();
    }

    void write(BytesWriter out) {
        out.i64(epoch).i64(group.value()).i64(firstIndex).i64(floor);
        ChangeReport.writeOptional(ofAnyKey, out);
        out.i32(dropped.size());
        dropped.forEach(one -> out.i64(one.fingerprint()).i64(one.index()));
        ChangeReport.write(changes, out);
    }

    static EpochChanges read(BytesReader in) {
        EpochChanges read =
                new EpochChanges(
                        in.i64(),
                        new GroupId(in.i64()),
                        in.i64(),
                        in.i64(),
                        ChangeReport.readOptional(in));
        for (int left = in.count(8 + 8); left > 0; left--) {
            read.addDropped(in.i64(), in.i64());
        }
        ChangeReport.read(in).forEach(read::add);
        return read;
    }
}
