package dev.quorate.metadata;

import dev.quorate.internal.metadata.InstallUnsupported;
import java.util.List;

/// Applies committed entries of group 0 in log order.
public interface MetadataApplier {
    /// Applies the entries. Entries that were applied before are ignored, so any part of the log
    /// may be delivered again, in batches of any size.
    ///
    /// @return the highest index applied so far; a node delivers the entries after it again
    /// @throws MetadataApplyStopped if this build cannot decode an entry; all earlier ones are
    ///   applied
    long apply(List<CommittedEntry> entries);

    /// Replaces everything applied so far by a newer state; the next entry is the one after
    /// [MetadataState#index()]. A node calls it for a new applier, for one whose next entries it no
    /// longer keeps, and when a restore has replaced the catalog.
    ///
    /// An applier that can do without the skipped entries, such as one that writes a log, overrides
    /// this with an empty body.
    ///
    /// @throws InstallUnsupported by default. The node then delivers the entries if it has them,
    ///   and otherwise ends the subscription.
    default void install(MetadataState state) {
        throw new InstallUnsupported(state.index());
    }
}
