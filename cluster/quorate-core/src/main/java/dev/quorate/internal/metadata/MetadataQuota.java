package dev.quorate.internal.metadata;

import dev.quorate.internal.machine.CauseWords;
import dev.quorate.metadata.CatalogHistory;
import dev.quorate.metadata.DescriptorTable;
import dev.quorate.metadata.MetadataView;
import java.util.Locale;

/// What applications can use up in group 0. Each quota is filled and freed independently.
public enum MetadataQuota {
    /// The registry; without sequences from cluster version 5 on.
    LOCKS("Close the locks, candidacies and announcements that are not needed."),
    SEQUENCES(CauseWords.SEQUENCES_FULL),
    LEASES("Close the leases that are not needed."),
    DRAINS(
            "End the drains of dropped objects with leases().allow; otherwise they last 50"
                    + " minutes."),
    SETTINGS("Delete unused settings and users."),
    CATALOG("Propose a checkpoint of the catalog."),
    /// Sessions, claims and timed locks: the whole quota or one user's share, whichever is fuller.
    CLIENTS("Close the sessions and locks of clients that are not needed; see `quorate locks`.");

    private final String remedy;

    MetadataQuota(String remedy) {
        this.remedy = remedy;
    }

    /// Such as `sequences`.
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /// How to free it, as a sentence.
    public String remedy() {
        return remedy;
    }

    /// The part that is used, from 0 to 1.
    ///
    /// @param nowMicros what has expired by then does not count
    public double used(MetadataView view, long nowMicros) {
        DescriptorTable descriptors = view.descriptors();
        return switch (this) {
            case LOCKS -> view.registry().used(/* isSequence= */ false, view.version());
            case SEQUENCES -> view.registry().used(/* isSequence= */ true, view.version());
            case LEASES ->
                    (double)
                                    descriptors.leases().stream()
                                            .filter(lease -> lease.isLive(nowMicros))
                                            .count()
                            / DescriptorTable.LEASES_MAX;
            case DRAINS ->
                    (double)
                                    descriptors.drains().stream()
                                            .filter(drain -> drain.isLive(nowMicros))
                                            .count()
                            / DescriptorTable.drainsMax(view.version());
            case SETTINGS -> (double) view.settings().size() / ClusterSettings.COUNT_MAX;
            case CLIENTS -> view.registry().clients().used(nowMicros);
            case CATALOG -> (double) view.catalog().bytes() / CatalogHistory.BYTES_MAX;
        };
    }
}
