package dev.quorate.internal.indexes;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The present terms of the keys whose stored terms may be outdated (rule X2). Not thread-safe.
final class RecentTerms implements RecentEntries {
    /// A live row of an index.
    record Term(Bytes row, String key, Bytes value) {}

    /// Scans the stored rows of an index.
    interface Stored {
        void scan(Bytes from, Bytes to, Engine.Visitor visitor);
    }

    final TermLayout layout;

    private final Map<String, Set<Bytes>> byKey = new HashMap<>();
    private final NavigableMap<Bytes, Term> terms = new TreeMap<>(RowOrder.UNSIGNED);

    /// Whether any entry has had a value that does not fit.
    private boolean hasUnfit;

    RecentTerms(TermLayout layout) {
        this.layout = layout;
    }

    @Override
    public long put(String key, ColumnIndex.@Nullable Entry entry) {
        Map<Bytes, Bytes> rows = entry == null ? Map.of() : layout.rowsOf(key, entry);
        Set<Bytes> old = byKey.put(key, rows.keySet());
        if (old != null) {
            old.forEach(terms::remove);
        }
        long bytes = 0;
        for (Map.Entry<Bytes, Bytes> row : rows.entrySet()) {
            terms.put(row.getKey(), new Term(row.getKey(), key, row.getValue()));
            bytes += ENTRY_BYTES + row.getKey().length() + row.getValue().length();
        }
        hasUnfit |= entry != null && !entry.unfit().isEmpty();
        return bytes;
    }

    boolean hasUnfit() {
        return hasUnfit;
    }

    /// The first live terms in a range: the stored ones of all other keys, and these.
    List<Term> read(Stored stored, Bytes from, Bytes to, int max) {
        List<Term> found = new ArrayList<>();
        if (Bytes.compareUnsigned(from, to) >= 0) {
            return found;
        }
        stored.scan(
                from,
                to,
                (row, value) -> {
                    String key = IndexTerm.keyOf(row);
                    if (byKey.isEmpty() || !byKey.containsKey(key)) {
                        found.add(new Term(row, key, value));
                    }
                    return found.size() < max;
                });
        Collection<Term> own =
                terms.subMap(from, found.size() < max ? to : found.getLast().row()).values();
        if (own.isEmpty()) {
            return found;
        }
        own.stream().limit(max).forEach(found::add);
        found.sort(Comparator.comparing(Term::row, RowOrder.UNSIGNED));
        return found.subList(0, Math.min(max, found.size()));
    }
}
