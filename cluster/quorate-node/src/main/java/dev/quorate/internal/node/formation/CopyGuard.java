package dev.quorate.internal.node.formation;

import dev.quorate.internal.enrolment.MemberNotice;
import dev.quorate.internal.enrolment.Renaming;
import dev.quorate.internal.node.address.Addresses;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.node.directory.OriginMark;
import dev.quorate.internal.node.directory.StartDecision;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Executes the verdict of a [Renaming] at a node's start. Thread-safe.
public final class CopyGuard {
    private static final Logger LOG = LoggerFactory.getLogger(CopyGuard.class);

    private final QuorateConfig config;
    private final Renaming renaming;

    /// The peers that must still accept this start.
    private final Set<NodeId> awaited = new ConcurrentSkipListSet<>();

    /// Compares the directory with the configuration; writes nothing.
    ///
    /// @throws StartRefused if the node must not start, after an attempt to inform the founders
    public CopyGuard(QuorateConfig config, StartDecision decision) {
        this.config = config;
        List<KnownPeer> peers =
                switch (decision) {
                    case StartDecision.Found(var ticket) -> ticket.peers();
                    case StartDecision.Join(var catalog) -> catalog.peers();
                    case StartDecision.Restart(var catalog) -> catalog.peers();
                };
        String name = config.links().announced();
        String saved =
                peers.stream()
                        .filter(peer -> peer.id().equals(decision.self()))
                        .map(KnownPeer::linksAddress)
                        .filter(address ->
                                Addresses.canBeCalled(address) && Addresses.canBeCalled(name))
                        .findFirst()
                        .orElse(name);
        try {
            renaming =
                    new Renaming(
                            saved,
                            name,
                            saved.equals(name)
                                    ? Renaming.Origin.UNKNOWN
                                    : OriginMark.compare(config.directory()));
        } catch (IOException failure) {
            throw new StartRefused(config.directory() + " cannot be read: " + failure, failure);
        }
        switch (renaming.verdict(
                config.formation().founders(), config.text(SettingKey.LINKS_MOVED_FROM))) {
            case START -> {}
            case AWAIT_PEERS ->
                    peers.stream()
                            .filter(peer ->
                                    !peer.id().equals(decision.self()) && !peer.spkiPin().isEmpty())
                            .forEach(peer -> awaited.add(peer.id()));
            case REFUSE -> {
                informFounders(
                        config,
                        new MemberNotice(
                                decision.cluster(), name, saved, /* hasMajority= */ false));
                throw new StartRefused(renaming.sentence());
            }
        }
    }

    /// Records the start. A node that waits for its peers stays a possible copy until its catalog
    /// has the new name.
    public void begin() {
        if (isWaiting()) {
            LOG.warn("Node takes no part in its groups yet: {}", trouble());
            return;
        }
        try {
            OriginMark.save(config.directory());
        } catch (IOException failure) {
            throw new StartRefused(config.directory() + " cannot be written: " + failure, failure);
        }
    }

    /// A peer has accepted this start, and so refuses a twin.
    public void acceptedBy(NodeId peer) {
        awaited.remove(peer);
    }

    /// Whether the node must ignore the messages of its groups.
    public boolean isWaiting() {
        return !awaited.isEmpty();
    }

    /// Why the node waits; empty if it does not.
    public String trouble() {
        return isWaiting()
                ? "it waits for links to " + awaited + ", because " + renaming.sentence()
                : "";
    }

    private static void informFounders(QuorateConfig config, MemberNotice notice) {
        FounderCalls calls = new FounderCalls(config);
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            config.formation()
                    .founders()
                    .forEach(founder -> threads.execute(() -> calls.send(founder, notice)));
        }
    }
}
