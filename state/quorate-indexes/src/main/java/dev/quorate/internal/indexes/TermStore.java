package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/// The ordered indexes of one replica, in its [TermRows]. Their state is written with them, so they
/// need no commit of their own.
final class TermStore implements IndexStore {
    /// Updates of this size are written before their step ends. The stored state still holds then.
    private static final long PENDING_BYTES_MAX = 4 << 20;

    private final TermRows rows;
    private final Map<String, TermLayout> layouts = new HashMap<>();
    private final Map<String, String> unfit = new HashMap<>();
    private IndexState state;
    private Bytes encodedState;
    private Set<String> doubtful = Set.of();

    // guarded by this; sorted, which the engine writes faster
    private final NavigableMap<Bytes, Optional<Bytes>> pending = new TreeMap<>(RowOrder.UNSIGNED);
    private long pendingBytes;

    /// The last write of the engine that the next one depends on.
    private long lastWrite;

    /// Whether [#unfit] may be outdated.
    private boolean hasOtherUnfit = true;

    private TermStore(TermRows rows, List<ColumnIndex> indexes) {
        this.rows = rows;
        indexes.forEach(one -> layouts.put(one.field(), new TermLayout(rows.group, one)));
        lastWrite = rows.lastWrite();
        rows.forget();
        encodedState = Objects.requireNonNullElse(rows.get(Rows.indexes(rows.group)), Bytes.EMPTY);
        Map<String, String> data = new TreeMap<>();
        for (BytesReader in = new BytesReader(encodedState); in.hasMore(); ) {
            data.put(in.text(), in.text());
        }
        state = IndexState.decode(data.entrySet());
    }

    static Place in(TermRows rows, List<ColumnIndex> indexes) {
        return new Place() {
            @Override
            public IndexStore open() {
                return new TermStore(rows, indexes);
            }

            @Override
            public void remove() {
                rows.removeAll();
            }
        };
    }

    @Override
    public IndexState committed() {
        return state;
    }

    /// The state goes first, so that it never names an index without its rows.
    @Override
    public void keepOnly(IndexState kept) {
        save(kept);
        Bytes start = Rows.indexes(rows.group);
        for (Bytes prefix = firstIndexFrom(RowOrder.after(start));
                prefix != null;
                prefix = firstIndexFrom(IndexTerm.rowBehind(new BytesRef(prefix.toByteArray())))) {
            if (!layouts.values().stream().map(TermLayout::prefix).toList().contains(prefix)) {
                rows.remove(prefix);
            }
        }
    }

    /// The prefix of the next stored index; null for none.
    private @Nullable Bytes firstIndexFrom(Bytes from) {
        List<Bytes> found = new ArrayList<>(1);
        int length = Rows.indexes(rows.group).length() + Long.BYTES;
        rows.scan(from, Rows.indexesEnd(rows.group), (row, _) -> !found.add(row.slice(0, length)));
        return found.isEmpty() ? null : found.getFirst();
    }

    @Override
    public synchronized void begin(MarkedRows read, Set<String> fields) {
        doubtful = fields;
        rows.requireKept(lastWrite);
        rows.requireKept(read.lastWrite());
        lastWrite = Math.max(lastWrite, read.lastWrite());
    }

    @Override
    public StoredEntries entries() {
        return new TermEntries(rows.group, rows);
    }

    @Override
    public void renew(ColumnIndex index, String key, ColumnIndex.@Nullable Entry entry) {
        update(index, key, entry);
    }

    /// The stored entry names the old terms, so they are removed without the program that has made
    /// them.
    @Override
    public void update(ColumnIndex index, String key, ColumnIndex.@Nullable Entry entry) {
        TermLayout layout = Objects.requireNonNull(layouts.get(index.field()));
        Bytes old = rows.get(layout.entry(key));
        if (old == null ? entry == null : entry != null && entry.hash() == TermLayout.hashIn(old)) {
            return;
        }
        write(layout, key, old == null ? List.of() : layout.rowsIn(old), entry);
    }

    @Override
    public void replace(
            ColumnIndex index, String key, ColumnIndex.Entry old, ColumnIndex.Entry next) {
        TermLayout layout = Objects.requireNonNull(layouts.get(index.field()));
        write(layout, key, layout.rowsOf(key, old).keySet(), next);
    }

    private void write(
            TermLayout layout,
            String key,
            Collection<Bytes> oldTerms,
            ColumnIndex.@Nullable Entry entry) {
        Bytes row = layout.entry(key);
        Map<Bytes, Optional<Bytes>> changes = new LinkedHashMap<>();
        changes.put(row, Optional.empty());
        oldTerms.forEach(term -> changes.put(term, Optional.empty()));
        if (entry != null) {
            Map<Bytes, Bytes> terms = layout.rowsOf(key, entry);
            terms.forEach((term, value) -> changes.put(term, Optional.of(value)));
            changes.put(row, Optional.of(layout.encodeEntry(entry.hash(), terms.keySet())));
        }
        add(changes, entry != null && !entry.unfit().isEmpty());
    }

    private synchronized void add(Map<Bytes, Optional<Bytes>> changes, boolean isUnfit) {
        hasOtherUnfit |= isUnfit || !unfit.isEmpty();
        changes.forEach((row, value) -> {
            pending.put(row, value);
            pendingBytes += row.length() + value.map(Bytes::length).orElse(0);
        });
        if (pendingBytes >= PENDING_BYTES_MAX) {
            writePending();
        }
    }

    private synchronized void writePending() {
        WriteSet set = new WriteSet();
        pending.forEach((row, value) ->
                value.ifPresentOrElse(content -> set.put(row, content), () -> set.remove(row)));
        set.after(lastWrite);
        lastWrite = rows.write(set);
        pending.clear();
        pendingBytes = 0;
    }

    @Override
    public synchronized void save(IndexState next) {
        BytesWriter out = new BytesWriter();
        next.encode(doubtful).forEach((name, value) -> out.text(name).text(value));
        Bytes encoded = out.finish();
        if (!pending.isEmpty() || !encoded.equals(encodedState)) {
            pending.put(Rows.indexes(rows.group), Optional.of(encoded));
            writePending();
        }
        encodedState = encoded;
        state = next;
        if (hasOtherUnfit) {
            hasOtherUnfit = false;
            unfit.clear();
            layouts.values().forEach(this::findUnfit);
        }
    }

    private void findUnfit(TermLayout layout) {
        rows.scan(
                IndexTerm.rowOf(layout.unfit(/* isUnreadable= */ false).bytes()),
                IndexTerm.rowBehind(layout.unfit(/* isUnreadable= */ true).bytes()),
                (row, value) -> {
                    boolean isUnreadable =
                            IndexTerm.isBehind(
                                    new BytesRef(row.toByteArray()),
                                    layout.unfit(/* isUnreadable= */ false).bytes());
                    unfit.put(
                            layout.index().field(),
                            isUnreadable ? "" : TermLayout.descriptionIn(value));
                    return false;
                });
    }

    @Override
    public synchronized PinnedIndex pin() {
        return new PinnedIndex.Terms(state, Set.copyOf(unfit.keySet()), rows.watch(lastWrite));
    }

    @Override
    public long commit(long durableIndex) {
        return state.position();
    }

    @Override
    public synchronized String firstUnfit(ColumnIndex index) {
        return unfit.getOrDefault(index.field(), "");
    }

    @Override
    public void close() {
        // the rows belong to the replica
    }
}
