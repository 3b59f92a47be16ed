package dev.quorate.internal.node.coordination;

import dev.quorate.internal.feed.Delivery;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.metadata.CatalogChange;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.CatalogHistory;
import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.CompactedException;
import dev.quorate.node.coordination.Catalog;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Decides what an applier of the catalog gets from a view of group 0 (rule H4).
public final class CatalogFeed {
    /// Entries without changes after which an applier is called, so that it can store its position.
    private static final int WATERMARK_ENTRIES = 1_000;

    private static final int DELIVERY_ENTRIES_MAX = 256;

    private CatalogFeed() {}

    /// What follows a position; null for nothing yet.
    ///
    /// @throws CompactedException if that is not kept
    public static @Nullable Delivery after(long position, MetadataView view) {
        CatalogHistory history = view.catalog();
        List<CommittedEntry> entries = new ArrayList<>();
        if (position < history.begins()) {
            if (history.checkpoint().isEmpty()) {
                throw new CompactedException(history.begins());
            }
            MetadataEntry whole =
                    new CatalogEntry.Checkpoint(history.begins(), history.checkpoint());
            entries.add(
                    new CommittedEntry(
                            history.begins(), view.stampMicros(), MetadataCodec.encode(whole)));
        }
        entries.addAll(
                history.entriesAfter(Math.max(position, history.begins()), DELIVERY_ENTRIES_MAX));
        long last = entries.isEmpty() ? position : entries.getLast().index();
        boolean isBehind = view.index() - position >= WATERMARK_ENTRIES || !entries.isEmpty();
        if (isBehind && view.index() > last && entries.size() < DELIVERY_ENTRIES_MAX) {
            entries.add(new CommittedEntry(view.index(), view.stampMicros(), Bytes.EMPTY));
        }
        return entries.isEmpty() ? null : new Delivery.Entries(entries);
    }

    /// The index up to which an applier at this position has all changes.
    public static long reached(long position, MetadataView view) {
        if (position < view.catalog().begins()) {
            return position;
        }
        List<CommittedEntry> next = view.catalog().entriesAfter(position, 1);
        return next.isEmpty() ? Math.max(position, view.index()) : next.getFirst().index() - 1;
    }

    /// Passes the whole catalog of a view to a new listener.
    public static void replay(MetadataView view, Catalog.Listener listener) {
        MetadataApplier applier = applierOf(listener);
        for (Delivery next = after(0, view); next != null; ) {
            next = after(next.to(applier), view);
        }
    }

    /// The applier that decodes entries for a listener.
    public static MetadataApplier applierOf(Catalog.Listener listener) {
        return new Decoder(listener);
    }

    /// The class that the application has written, for reports.
    public static Class<?> classOf(MetadataApplier applier) {
        return applier instanceof Decoder(Catalog.Listener listener)
                ? listener.getClass()
                : applier.getClass();
    }

    private record Decoder(Catalog.Listener listener) implements MetadataApplier {
        @Override
        public long apply(List<CommittedEntry> entries) {
            entries.forEach(entry -> pass(entry, listener));
            return entries.getLast().index();
        }
    }

    private static void pass(CommittedEntry entry, Catalog.Listener listener) {
        List<MetadataEntry> all = entry.changes();
        long left = all.stream().filter(CatalogFeed::isChange).count();
        for (MetadataEntry one : all) {
            switch (one) {
                case CatalogEntry.Checkpoint whole ->
                        listener.replaced(whole.upTo(), whole.catalog().toByteArray());
                case MetadataEntry.CatalogDdl ddl ->
                        listener.changed(change(entry, ddl.payload(), null, --left == 0));
                case MetadataEntry.CatalogDdlAudited ddl ->
                        listener.changed(change(entry, ddl.payload(), ddl.author(), --left == 0));
                case MetadataEntry _ -> {}
            }
        }
    }

    private static boolean isChange(MetadataEntry entry) {
        return entry instanceof MetadataEntry.CatalogDdl
                || entry instanceof MetadataEntry.CatalogDdlAudited;
    }

    private static CatalogChange change(
            CommittedEntry entry,
            Bytes payload,
            CatalogChange.@Nullable Author author,
            boolean isLast) {
        long position = isLast ? entry.index() : entry.index() - 1;
        return new CatalogChange(position, entry.stampMicros(), payload, author, isLast);
    }
}
