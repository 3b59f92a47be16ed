package dev.quorate.internal.rows.changes;

import dev.quorate.changes.FeedChange;
import dev.quorate.internal.backup.RowChange;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/// The keys in one vShard of a backup, or in a large transaction. A first pass gives those without
/// collections, and keeps the others; a second pass gives these with their elements, because
/// entities follow theirs.
final class DividedKeys implements Iterator<FeedChange> {
    /// The elements of a collection are divided into changes of about this size.
    private static final int PART_BYTES = 64 << 10;

    private final Iterable<List<RowChange>> all;
    private final boolean hasAllPages;
    private final Map<Bytes, KeyState> byRow = new HashMap<>();
    private final ArrayDeque<FeedChange> ready = new ArrayDeque<>();
    private final Map<String, KeyState> owners = new HashMap<>();

    /// The keys with collections of which no element was seen.
    private final SequencedSet<KeyState> waiting = new LinkedHashSet<>();

    private Iterator<List<RowChange>> pieces;
    private boolean isSecondPass;
    private @Nullable KeyState current;
    private int currentBytes;

    /// @param hasAllPages see [KeyState#take]
    DividedKeys(Iterable<List<RowChange>> all, boolean hasAllPages) {
        this.hasAllPages = hasAllPages;
        this.all = all;
        pieces = all.iterator();
    }

    @Override
    public boolean hasNext() {
        while (ready.isEmpty()) {
            if (pieces.hasNext()) {
                pieces.next().forEach(this::read);
            } else if (!isSecondPass && !waiting.isEmpty()) {
                isSecondPass = true;
                pieces = all.iterator();
            } else if (current != null) {
                endPart();
            } else if (!waiting.isEmpty()) {
                ready.add(waiting.removeFirst().take(hasAllPages));
            } else {
                return false;
            }
        }
        return true;
    }

    private void read(RowChange change) {
        if (!isSecondPass) {
            addKey(change.row(), KeyState.of(change.row(), change.value()));
        } else if (Rows.isElement(change.row())) {
            addElement(change.row(), change.value());
        }
    }

    private void addKey(Bytes row, @Nullable KeyState key) {
        // a transaction may write a key several times
        KeyState earlier = byRow.remove(row);
        if (earlier != null) {
            waiting.remove(earlier);
            earlier.collections().forEach(id -> owners.remove(id, earlier));
        }
        if (key != null && key.collections().isEmpty()) {
            ready.add(key.take(hasAllPages));
        } else if (key != null) {
            waiting.add(key);
            byRow.put(row, key);
            key.collections().forEach(id -> owners.put(id, key));
        }
    }

    private void addElement(Bytes row, @Nullable Bytes value) {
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
        currentBytes += row.length() + (value == null ? 0 : value.length());
    }

    private void endPart() {
        if (current != null) {
            ready.add(current.take(hasAllPages));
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
