package dev.quorate.internal.node.peer;

import dev.quorate.internal.node.address.Addresses;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.node.directory.StagedKeys;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.node.runtime.LaneQueue;
import dev.quorate.internal.node.supervision.SupervisedThread;
import dev.quorate.internal.node.supervision.SupervisedThread.RestartPolicy;
import dev.quorate.internal.transport.Links;
import dev.quorate.internal.transport.Pins;
import dev.quorate.internal.wire.PeerMessage.OwnAddress;
import dev.quorate.internal.wire.PeerMessage.PeerAddress;
import dev.quorate.metadata.Identities;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the public key hash and address of each node: from the catalog at first, then from group
/// 0. Passes them to the links, and saves them in the catalog for the next start.
///
/// Host names stay unresolved: the links look them up when they dial, so that open links do not
/// depend on DNS. Runs on its own thread, because forcing a file may take long.
public final class PeerBook implements Pins {
    private static final Logger LOG = LoggerFactory.getLogger(PeerBook.class);
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long RETRY_NANOS = Duration.ofSeconds(1).toNanos();
    private static final Duration CONFIRMATION = Duration.ofMillis(200);

    private final NodeId self;
    private final NodeDirectory directory;
    private final GroupZero groupZero;
    private final LaneQueue<MetadataView> news = new LaneQueue<>();
    private final SupervisedThread thread;
    private MetadataView queued = MetadataView.EMPTY;
    private MembershipFile catalog;
    private @Nullable Links links;
    private List<KnownPeer> replayedPeers = List.of();
    private boolean unsaved;
    private boolean joined;
    private volatile String trouble = "";
    private volatile Map<NodeId, Bytes> pins;
    private volatile Map<NodeId, Bytes> staged;
    private volatile Map<NodeId, Bytes> stagedOnDisk;
    private volatile @Nullable MetadataView view;
    private final Map<NodeId, Hint> hints = new ConcurrentHashMap<>();
    private volatile Map<NodeId, Long> incarnations = Map.of();

    /// Address that a node has announced for one of its starts.
    private record Hint(long bootEpoch, String address) {}

    /// @param groupZero shows whether a view is up to date
    public PeerBook(MembershipFile catalog, NodeDirectory directory, GroupZero groupZero) {
        this.groupZero = groupZero;
        this.self = catalog.self();
        this.catalog = catalog;
        this.directory = directory;
        pins = pins(catalog.peers());
        stagedOnDisk = StagedKeys.load(directory);
        staged = stagedOnDisk;
        thread = new SupervisedThread("quorate-peers", RestartPolicy.DEFAULT, this::run);
    }

    /// Starts to update the peers of these links.
    public void start(Links updated) {
        links = updated;
        updated.peers(addresses());
        thread.start();
    }

    /// Queues a new view of group 0; does not block. Called by one thread.
    public void update(MetadataView next) {
        // each queued view makes the links verify certificates, which a lock must not cost
        if (concernsPeers(queued, next)) {
            queued = next;
            news.put(next);
        }
    }

    static boolean concernsPeers(MetadataView before, MetadataView after) {
        return before.founded() != after.founded()
                || before.version() != after.version()
                || !before.topology().equals(after.topology())
                || !before.identities().equals(after.identities())
                || !before.trust().equals(after.trust());
    }

    /// Stores the address that a peer announced for itself, for use until group 0 has one at least
    /// as new. Any thread.
    ///
    /// @return whether the address should be passed on to other peers
    synchronized boolean hint(NodeId peer, OwnAddress place) {
        Hint held = hints.get(peer);
        return (held == null || place.bootEpoch() >= held.bootEpoch())
                && learn(peer, held, place)
                && isUnregistered(peer, place.bootEpoch());
    }

    /// Stores the address of a node that another peer passed on. The node's own announcement takes
    /// precedence; of two addresses passed on for the same boot epoch, the first is kept, so that
    /// addresses do not circulate for ever. Any thread.
    ///
    /// @return whether the address is new
    synchronized boolean hintFromOther(PeerAddress place) {
        Hint held = hints.get(place.node());
        return !place.node().equals(self)
                && pins.containsKey(place.node())
                && isUnregistered(place.node(), place.bootEpoch())
                && (held == null || place.bootEpoch() > held.bootEpoch())
                && learn(
                        place.node(),
                        held,
                        new OwnAddress(place.bootEpoch(), place.linksAddress()));
    }

    private boolean learn(NodeId peer, @Nullable Hint held, OwnAddress place) {
        Hint hint = new Hint(place.bootEpoch(), place.linksAddress());
        if (hint.equals(held) || !Addresses.canBeCalled(hint.address())) {
            return false;
        }
        hints.put(peer, hint);
        news.nudge();
        return true;
    }

    /// Whether group 0 has not registered this boot epoch of a node yet, according to the last
    /// view.
    private boolean isUnregistered(NodeId peer, long bootEpoch) {
        return bootEpoch > incarnations.getOrDefault(peer, 0L);
    }

    /// The announced addresses of nodes whose current start is not registered in group 0 yet,
    /// according to the last view. Any thread.
    List<PeerAddress> unregistered() {
        List<PeerAddress> places = new ArrayList<>();
        hints.forEach((peer, hint) -> {
            if (isUnregistered(peer, hint.bootEpoch())) {
                places.add(new PeerAddress(peer, hint.bootEpoch(), hint.address()));
            }
        });
        return places;
    }

    public void close() {
        news.close();
        thread.join();
    }

    /// Why the catalog cannot be saved or the thread has failed; empty if there is no problem.
    public String trouble() {
        return thread.trouble().isEmpty() ? trouble : thread.trouble();
    }

    @Override
    public @Nullable Bytes pinOf(NodeId node) {
        return pins.get(node);
    }

    @Override
    public @Nullable Bytes stagedPinOf(NodeId node) {
        Bytes key = staged.get(node);
        return key == null || whyGone(node, key) != null ? null : key;
    }

    /// Whether this node accepts a staged key, also after a restart.
    public boolean hasStored(Bytes key) {
        return stagedOnDisk.containsValue(key);
    }

    @Override
    public long bootEpochOf(NodeId node) {
        MetadataView known = view;
        NodeInfo recorded = known == null ? null : known.topology().node(node);
        return recorded == null ? 0 : recorded.incarnation();
    }

    @Override
    public int clusterVersion() {
        MetadataView known = view;
        return known == null ? 0 : known.version();
    }

    @Override
    public @Nullable String whyGone(NodeId node, Bytes spkiSha256) {
        MetadataView known = view;
        return known == null ? null : known.whyGone(node, spkiSha256);
    }

    private void run() {
        MetadataView latest = MetadataView.EMPTY;
        boolean replaying = false;
        while (!news.closed()) {
            for (MetadataView next = news.poll(); next != null; next = news.poll()) {
                latest = next;
                replaying = true;
            }
            if (replaying && latest.founded()) {
                replaying = !groupZero.isCurrent();
                if (replaying) {
                    addFrom(latest);
                } else {
                    take(latest);
                }
            }
            if (!trouble.isEmpty()) {
                save();
            }
            updateLinks();
            if (!replaying || groupZero.confirmed(CONFIRMATION) == null) {
                news.await(trouble.isEmpty() && !replaying ? IDLE_NANOS : RETRY_NANOS);
            }
        }
    }

    /// Adds nodes that the catalog lacks from a view that is still being replayed. The catalog is
    /// newer than this view, so its entries are neither replaced nor saved. Keys that the view
    /// revokes are the exception: they are removed, because a revocation is final.
    private void addFrom(MetadataView replayed) {
        List<KnownPeer> peers = new ArrayList<>();
        for (KnownPeer known : catalog.peers()) {
            if (replayed.whyGone(known.id(), known.spkiPin()) == null) {
                peers.add(known);
            }
        }
        for (NodeInfo node : replayed.topology().nodes()) {
            if (catalog.peers().stream().noneMatch(known -> known.id().equals(node.id()))
                    && !replayed.isRevoked(node.id())) {
                peers.add(new KnownPeer(node.id(), node.spkiPin(), node.linksAddress()));
            }
        }
        view = replayed;
        pins = pins(peers);
        replayedPeers = peers;
    }

    private void take(MetadataView view) {
        replayedPeers = List.of();
        List<KnownPeer> peers = new ArrayList<>();
        for (NodeInfo node : view.topology().nodes()) {
            boolean denied = !node.id().equals(catalog.self()) && view.isRevoked(node.id());
            // without a pin, the node is neither accepted nor dialled
            Bytes pin = denied ? Bytes.EMPTY : node.spkiPin();
            peers.add(new KnownPeer(node.id(), pin, node.linksAddress()));
        }
        unsaved |=
                !peers.equals(catalog.peers())
                        || !catalog.founding().isEmpty()
                        || view.version() > catalog.clusterVersion();
        this.view = view;
        pins = pins(peers);
        staged =
                view.identities().staged().stream()
                        .collect(
                                Collectors.toMap(
                                        Identities.StagedKey::node,
                                        Identities.StagedKey::spkiSha256));
        incarnations =
                view.topology().nodes().stream()
                        .collect(Collectors.toMap(NodeInfo::id, NodeInfo::incarnation));
        hints.keySet().removeIf(peer -> view.topology().node(peer) == null);
        catalog = catalog.founded(peers, view.version());
        joined = true;
        save();
    }

    /// Saves the catalog if it has changed; repeated while it fails, for example on a full disk.
    private void save() {
        try {
            if (unsaved) {
                catalog.save(directory.catalog());
                unsaved = false;
            }
            // after the catalog, which takes over a key that was confirmed
            if (!staged.equals(stagedOnDisk)) {
                StagedKeys.save(directory, staged);
                stagedOnDisk = staged;
            }
            if (joined) {
                directory.endJoining();
                joined = false;
            }
            trouble = "";
        } catch (IOException failure) {
            if (trouble.isEmpty()) {
                LOG.warn("{} could not be saved, will retry", directory.catalog(), failure);
            }
            trouble = directory.catalog() + " could not be saved: " + failure;
        }
    }

    private void updateLinks() {
        if (links != null) {
            links.peers(addresses());
        }
    }

    private Map<NodeId, InetSocketAddress> addresses() {
        Map<NodeId, InetSocketAddress> addresses = new TreeMap<>();
        for (KnownPeer peer : replayedPeers.isEmpty() ? catalog.peers() : replayedPeers) {
            if (!peer.id().equals(catalog.self())
                    && !peer.spkiPin().isEmpty()
                    && !peer.linksAddress().isEmpty()) {
                InetSocketAddress address = Addresses.parseOrNull(addressOf(peer));
                if (address == null) {
                    LOG.warn("Invalid address of {} ignored: {}", peer.id(), addressOf(peer));
                } else {
                    addresses.put(peer.id(), address);
                }
            }
        }
        return addresses;
    }

    /// The address that a node has announced, if its current start is not registered in group 0
    /// yet; otherwise the registered address.
    private String addressOf(KnownPeer peer) {
        Hint hint = hints.get(peer.id());
        if (hint == null
                || !Addresses.canBeCalled(hint.address())
                || hint.bootEpoch() <= incarnations.getOrDefault(peer.id(), 0L)) {
            return peer.linksAddress();
        }
        return hint.address();
    }

    private static Map<NodeId, Bytes> pins(List<KnownPeer> peers) {
        Map<NodeId, Bytes> pins = new TreeMap<>();
        for (KnownPeer peer : peers) {
            if (!peer.spkiPin().isEmpty()) {
                pins.put(peer.id(), peer.spkiPin());
            }
        }
        return pins;
    }
}
