package dev.quorate.internal.node.identity;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.ArchiveSettings;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.ServiceVersions;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// Access to group 0 for this package. Thread-safe.
public interface GroupZero {
    /// The state that this node has applied.
    MetadataView view();

    /// Waits until this node has applied everything that group 0 had committed at the time of the
    /// call. After a start, the view is replayed step by step: irreversible decisions need a
    /// confirmed view, not just [#view].
    ///
    /// @return the confirmed view; null if group 0 did not answer in time
    @Nullable MetadataView confirmed(Duration limit);

    /// Like [#confirmed], but also fails while this node's replica is halted or quarantined. The
    /// leader answers in its place then, and [#view] stays old.
    default boolean confirmOwnReplica(Duration limit) {
        return confirmed(limit) != null;
    }

    /// The missing voters, if the last confirmation has failed for lack of a quorum; otherwise
    /// empty.
    default String lostQuorum() {
        return "";
    }

    /// Whether [#confirmed] has succeeded since this node started.
    boolean isCurrent();

    /// The wall clock, corrected by the clocks of the other nodes, in microseconds since the epoch.
    long nowMicros();

    /// Like [#nowMicros], but later while too few nodes reply to decide between two clocks.
    default long latestMicros() {
        return nowMicros();
    }

    /// Whether this node leads group 0, as far as it has seen.
    boolean leads();

    /// Whether this node has exchanged hello with the other one on a link that is up.
    boolean linked(NodeId node);

    /// See [dev.quorate.node.Cluster#growthRefusal].
    default @Nullable String growthRefusal(VShardId vshard) {
        return null;
    }

    /// Why the cluster serves no clients, as far as this node has applied group 0; null if it does.
    default @Nullable ClosedState closed() {
        return ClosedState.in(view());
    }

    /// Why this node serves nothing yet, since a standby may have taken over while it was down
    /// (rule S14); empty if it may serve.
    default String whyAwaitingArchive() {
        return "";
    }

    /// The id of the cluster whose standby this one is or was; empty if there is none.
    default String source() {
        return closed() instanceof StandbyState standby
                ? standby.source().cluster()
                : view().settings().getOrDefault(StandbyState.SOURCE, "");
    }

    /// Whether the cluster is open, was no standby, and has used neither an archive nor a service.
    default boolean isNew() {
        MetadataView view = view();
        return closed() == null
                && source().isEmpty()
                && !ArchiveSettings.isOn(view)
                && !new ServiceVersions(view).isAnyUsed();
    }

    /// Proposes an entry and waits for the outcome, for some seconds at most.
    Outcome propose(MetadataEntry entry);

    /// Proposes an encoded entry without blocking. The future may complete on a thread that must
    /// not block.
    default CompletableFuture<Outcome> submit(Bytes entry, Duration limit) {
        return CompletableFuture.supplyAsync(
                () -> propose(MetadataCodec.decode(entry)), Thread::startVirtualThread);
    }

    /// Waits until this node has applied group 0 up to `index` or the limit has passed.
    ///
    /// @return the applied view
    MetadataView await(long index, Duration limit);
}
