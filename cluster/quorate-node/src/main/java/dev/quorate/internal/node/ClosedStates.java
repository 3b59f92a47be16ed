package dev.quorate.internal.node;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryValue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Reads and replaces the [ClosedState] in group 0. Methods block, and throw [BackupCut.Failed] if
/// group 0 refuses or does not reply. Thread-safe.
public final class ClosedStates {
    private static final Duration REQUEST = Duration.ofSeconds(2);

    private final GroupZero zero;

    ClosedStates(GroupZero zero) {
        this.zero = zero;
    }

    /// The state that this node has applied; does not block.
    public @Nullable ClosedState seen() {
        return zero.closed();
    }

    /// The current state.
    public @Nullable ClosedState confirmed() {
        return ClosedState.in(confirmedView());
    }

    /// The current metadata. It is never that of a halted replica.
    public MetadataView confirmedView() {
        if (!zero.confirmOwnReplica(REQUEST)) {
            throw new BackupCut.Failed("the metadata (group 0) does not reply; try again");
        }
        return zero.view();
    }

    /// Replaces the state, unless another node has changed it. Null stands for a cluster that
    /// serves clients.
    ///
    /// @param with further entries that take effect together with it
    public void replace(
            @Nullable ClosedState before, @Nullable ClosedState after, MetadataEntry... with) {
        replace(before, after, List.of(with));
    }

    /// The same for a list of entries.
    public void replace(
            @Nullable ClosedState before, @Nullable ClosedState after, List<MetadataEntry> with) {
        RegistryValue stored = confirmedView().registry().value(ClosedState.KEY);
        if (!Objects.equals(ClosedState.of(stored), before)) {
            throw new BackupCut.Failed(
                    "another node or command has changed the role of the cluster meanwhile");
        }
        long expected = stored == null ? RegistryChange.ABSENT : stored.changedIndex();
        List<MetadataEntry> entries = new ArrayList<>();
        entries.add(
                after == null
                        ? new RegistryChange.Remove(ClosedState.KEY, expected)
                        : new RegistryChange.Put(
                                ClosedState.KEY, after.encode(), /* owner= */ null, expected));
        entries.addAll(with);
        long _ =
                commit(
                        zero,
                        entries.size() == 1
                                ? entries.getFirst()
                                : new MetadataEntry.Batch(entries));
    }

    /// Commits an entry, and returns its index.
    static long commit(GroupZero zero, MetadataEntry entry) {
        return switch (zero.propose(entry)) {
            case Outcome.Applied applied -> applied.at().index();
            case Outcome.Rejected refused -> throw new BackupCut.Failed(refused.sentence());
            case Outcome.Unknown(String why) ->
                    throw new BackupCut.Failed(
                            "the metadata (group 0) does not answer, so repeat the command: "
                                    + why);
        };
    }
}
