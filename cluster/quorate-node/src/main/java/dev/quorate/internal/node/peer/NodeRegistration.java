package dev.quorate.internal.node.peer;

import dev.quorate.api.Outcome;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.node.address.Addresses;
import dev.quorate.internal.node.config.AnnouncedAddress;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.node.runtime.LaneQueue;
import dev.quorate.internal.node.supervision.SupervisedThread;
import dev.quorate.internal.node.supervision.SupervisedThread.RestartPolicy;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.metadata.UnknownFields;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers this node's boot epoch and addresses in group 0 after each start; retries until they
/// are applied. Runs on its own thread and compares the newest view each time.
public final class NodeRegistration {
    private static final Logger LOG = LoggerFactory.getLogger(NodeRegistration.class);
    private static final long LOOK_NANOS = Duration.ofSeconds(1).toNanos();
    private static final long IDLE_NANOS = Duration.ofSeconds(10).toNanos();

    private static final Duration CONFIRMATION = Duration.ofSeconds(1);

    private final NodeId self;
    private final long bootEpoch;
    private final QuorateConfig config;
    private final boolean isObserver;
    private final GroupZero groupZero;
    private final LaneQueue<MetadataView> news = new LaneQueue<>();
    private final SupervisedThread thread;
    private String loggedCause = "";
    private volatile String staleStart = "";
    private volatile String refused = "";
    private volatile String otherRole = "";
    private volatile BooleanSupplier isAnnounced = () -> false;

    public NodeRegistration(
            NodeId self, long bootEpoch, QuorateConfig config, GroupZero groupZero) {
        this.self = self;
        this.bootEpoch = bootEpoch;
        this.config = config;
        isObserver = config.formation().isObserver();
        this.groupZero = groupZero;
        thread = new SupervisedThread("quorate-registration", RestartPolicy.DEFAULT, this::run);
    }

    /// Starts the thread, which registers only once `isAnnounced` holds.
    public void start(BooleanSupplier isAnnounced) {
        this.isAnnounced = isAnnounced;
        thread.start();
    }

    /// Queues a new view of group 0; does not block.
    public void update(MetadataView view) {
        news.put(view);
    }

    /// Why the registration fails, or why this node should not run; empty if there is no problem.
    public String trouble() {
        if (!otherRole.isEmpty()) {
            return otherRole;
        }
        if (!staleStart.isEmpty()) {
            return staleStart;
        }
        return refused.isEmpty() ? thread.trouble() : refused;
    }

    public void close() {
        news.close();
        thread.join();
    }

    private void run() {
        while (!news.closed()) {
            boolean isDone = register(groupZero.view()) && isServed(groupZero.view());
            news.await(isDone ? IDLE_NANOS : LOOK_NANOS);
            while (news.poll() != null) {
                // only the newest view matters, and the next iteration reads it
            }
        }
    }

    /// Raises a version that this node cannot serve (rule O2). A leader that runs 0.4.0 does not,
    /// in the manual mode, but would hand groups to this node.
    private boolean isServed(MetadataView view) {
        String cause = Upgrade.whyNotServed(view);
        if (!cause.isEmpty() && !cause.equals(loggedCause)) {
            LOG.warn("Node serves no clients, because {}", cause);
        }
        loggedCause = cause;
        MetadataEntry.ClusterVersionBump raise = cause.isEmpty() ? null : Upgrade.next(view);
        if (raise != null && groupZero.propose(raise) instanceof Outcome.Applied) {
            LOG.info("Cluster version was raised from {} to {}", raise.from(), raise.to());
        }
        return cause.isEmpty();
    }

    /// @return whether group 0 has this start already
    private boolean register(MetadataView view) {
        NodeInfo recorded = view.topology().node(self);
        if (!view.founded() || recorded == null) {
            return false;
        }
        if (isObserver && !recorded.isObserver()) {
            otherRole =
                    "cluster.role is observer, but this node joined as a voter: restore the"
                            + " setting, or let the node leave and join with an empty directory";
        }
        if (recorded.incarnation() >= bootEpoch) {
            staleStart =
                    recorded.incarnation() == bootEpoch
                            ? ""
                            : "group 0 has boot epoch %d for this node, but this start has epoch %d: the node's directory was restored from an older copy, or is a copy of a directory in use"
                                    .formatted(recorded.incarnation(), bootEpoch);
            return true;
        }
        // an outdated view would bring back labels that were changed while this node was down
        MetadataView latest = groupZero.confirmed(CONFIRMATION);
        NodeInfo current = latest == null ? null : latest.topology().node(self);
        if (current == null || current.incarnation() >= bootEpoch || !isAnnounced.getAsBoolean()) {
            return false; // the next attempt sees what has changed
        }
        NodeInfo now = present(current);
        Outcome outcome = groupZero.propose(new TopologyChange.Rejoin(now));
        refused =
                outcome instanceof Outcome.Rejected refusal
                                && refusal.code() == Outcome.Code.REFUSED
                        ? "group 0 refused the registration of this start: " + refusal.sentence()
                        : "";
        if (outcome instanceof Outcome.Applied(_, var position, _, _, _)) {
            LOG.info("Node registered in group 0 with links address {}", now.linksAddress());
            groupZero.await(position.index(), Duration.ofSeconds(1));
        } else {
            LOG.debug("Registration in group 0 failed, will retry: {}", outcome);
        }
        return false;
    }

    private NodeInfo present(NodeInfo recorded) {
        SortedMap<String, String> others = new TreeMap<>(recorded.addresses());
        put(others, "admin", config.doors().admin());
        put(others, AnnouncedAddress.REDIS_REPLICA, AnnouncedAddress.redisReplica(config.doors()));
        put(others, AnnouncedAddress.REDIS_PLAIN, AnnouncedAddress.redisPlain(config.doors()));
        String enrol = config.links().enrol();
        put(others, "enrol", enrol.equals(config.links().listen()) ? "" : enrol);
        return new NodeInfo(
                self,
                recorded.state(),
                recorded.spkiPin(),
                announced(config.links().announced(), recorded.linksAddress()),
                announced(AnnouncedAddress.redis(config.doors()), recorded.clientAddress()),
                others,
                recorded.labels(),
                MembershipFile.SUPPORTED,
                bootEpoch,
                UnknownFields.NONE);
    }

    private static void put(SortedMap<String, String> addresses, String purpose, String address) {
        String known = announced(address, addresses.getOrDefault(purpose, ""));
        if (known.isEmpty()) {
            addresses.remove(purpose);
        } else {
            addresses.put(purpose, known);
        }
    }

    /// The address to register for a configured one: one that other nodes cannot connect to leaves
    /// the recorded address as it is.
    static String announced(String listened, String recorded) {
        return listened.isEmpty() || Addresses.canBeCalled(listened) ? listened : recorded;
    }
}
