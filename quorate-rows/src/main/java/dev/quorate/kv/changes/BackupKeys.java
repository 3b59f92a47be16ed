package dev.quorate.kv.changes;

import dev.quorate.changes.FeedChange;
import dev.quorate.kv.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// The keys in one vShard of a backup. A first pass gives those without collections, and keeps the
/// others; a second pass gives these with their elements, because entities follow theirs.
final class BackupKeys implements Iterator<FeedChange> {
    /// The elements of a collection are divided into changes of about this size.
    private static final int PART_BYTES = 64 << 10;

    private final Iterable<Bytes> all;
    private final ArrayDeque<FeedChange> ready = new ArrayDeque<>();
    private final Map<String, KeyState> owners = new HashMap<>();

    /// The keys with collections of which no element was seen.
    private final SequencedSet<KeyState> waiting = new LinkedHashSet<>();

    private Iterator<Bytes> pieces;
    private boolean isSecondPass;
    private @Nullable KeyState current;
    private int currentBytes;

    BackupKeys(Iterable<Bytes> all) {
        this.all = all;
        pieces = all.iterator();
    }

    @Override
    public boolean hasNext() {
        while (ready.isEmpty()) {
            if (pieces.hasNext()) {
                read(new BytesReader(pieces.next()));
            } else if (!isSecondPass && !waiting.isEmpty()) {
                isSecondPass = true;
                pieces = all.iterator();
            } else if (current != null) {
                endPart();
            } else if (!waiting.isEmpty()) {
                ready.add(waiting.removeFirst().take(/* hasAllPages= */ true));
            } else {
                return false;
            }
        }
        return true;
    }

    private void read(BytesReader piece) {
        while (piece.hasMore()) {
            Bytes row = piece.bytes();
            piece.u8();
            Bytes value = piece.bytes();
            if (!isSecondPass) {
                addKey(KeyState.of(row, value));
            } else if (Rows.isElement(row)) {
                addElement(row, value);
            }
        }
    }

    private void addKey(@Nullable KeyState key) {
        if (key != null && key.collections().isEmpty()) {
            ready.add(key.take(/* hasAllPages= */ true));
        } else if (key != null) {
            waiting.add(key);
            key.collections().forEach(id -> owners.put(id, key));
        }
    }

    private void addElement(Bytes row, Bytes value) {
        KeyState owner = owners.get(KeyState.collectionOf(row));
        if (owner == null) {
            return;
        }
        if (!owner.equals(current) || (currentBytes >= PART_BYTES && !owner.isPaged())) {
            endPart();
        }
        current = owner;
        waiting.remove(owner);
        owner.add(row, value);
        currentBytes += row.length() + value.length();
    }

    private void endPart() {
        if (current != null) {
            ready.add(current.take(/* hasAllPages= */ true));
        }
        current = null;
        currentBytes = 0;
    }

    @Override
    public FeedChange next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return ready.remove();
    }
}
