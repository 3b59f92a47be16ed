package dev.quorate.internal.backups.archive;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.node.call.ProgramSchemas;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// The manifest for the next segment (rule S5). It is computed again only after a change, because
/// the catalog may be large. One thread owns it.
final class CurrentManifest {
    private final ArchiveTiming timing;
    private @Nullable Known known;

    private record Known(MetadataView view, BackupManifest manifest, long nanos) {}

    CurrentManifest(ArchiveTiming timing) {
        this.timing = timing;
    }

    /// Its issued numbers are those of the view if the cluster is closed; otherwise they are
    /// refreshed after [ArchiveTiming#abandoned].
    ///
    /// @param formats of the cluster's machines
    @SuppressWarnings("ReferenceEquality") // a catalog is immutable, and costly to compare
    BackupManifest of(MetadataView view, List<String> formats, long nowNanos) {
        SortedMap<String, Bytes> shapes = ProgramSchemas.forBackup(view);
        Known last = known;
        if (last == null
                || ClosedState.in(view) != null
                || ClosedState.in(last.view()) != null
                || nowNanos - last.nanos() >= timing.abandoned().toNanos()
                || view.catalog() != last.view().catalog()
                || !view.settings().equals(last.view().settings())
                || !shapes.equals(last.manifest().shapes())
                || !BackupManifest.formatsIn(view, formats).equals(last.manifest().formats())) {
            last = new Known(view, BackupManifest.ofSegment(view, formats, shapes), nowNanos);
            known = last;
        }
        return last.manifest();
    }
}
