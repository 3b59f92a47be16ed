package dev.quorate.internal.kvsim.listengine;

import dev.quorate.metadata.CatalogChange;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.types.Bytes;
import java.util.Set;
import java.util.TreeSet;

/// A catalog whose changes are numbers. Its checkpoint has them with spaces between. Thread-safe.
public final class Versions implements Catalog.Listener {
    private final Set<Long> known = new TreeSet<>();

    @Override
    public synchronized void changed(CatalogChange change) {
        known.add(Long.valueOf(change.payload().toUtf8()));
    }

    @Override
    public synchronized void replaced(long index, byte[] catalog) {
        known.clear();
        known.addAll(ListEngine.numbers(Bytes.wrap(catalog)));
    }

    synchronized boolean has(long version) {
        return known.contains(version);
    }
}
