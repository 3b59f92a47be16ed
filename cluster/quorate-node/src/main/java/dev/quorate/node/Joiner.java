package dev.quorate.node;

import dev.quorate.internal.node.directory.JoinMark;
import dev.quorate.internal.node.directory.KnownPeer;
import dev.quorate.internal.node.directory.MembershipFile;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.transport.EnrolmentReply;
import dev.quorate.internal.transport.EnrolmentRequest.Announcement;
import dev.quorate.internal.transport.enrolment.Enrolment;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Prepares a directory for a new node of an existing cluster, with a join token. Used by `quorate
/// join`.
///
/// The steps may be interrupted after any of them; a repetition continues, and only the last step
/// makes a directory that a node can start with:
///
/// ```text
/// joining mark → quorate.toml → own key → token presented, certificate kept → catalog
/// ```
public final class Joiner {
    private static final String TLS = "tls";

    private Joiner() {}

    /// Plan of a new node.
    ///
    /// @param directory must contain no node, or an unfinished join
    /// @param links `host:port` for peers
    /// @param redis `host:port` for Redis clients; empty for none
    /// @param admin `host:port` for operators; empty for none
    /// @param settings further settings for its `quorate.toml`, by key
    /// @param labels labels for placement, such as `zone`
    public record Plan(
            Path directory,
            JoinToken token,
            String links,
            String redis,
            String admin,
            Map<String, String> settings,
            Map<String, String> labels) {
        public Plan {
            settings = Collections.unmodifiableMap(new TreeMap<>(settings));
            labels = Collections.unmodifiableMap(new TreeMap<>(labels));
            if (links.isEmpty()) {
                throw new IllegalArgumentException("a node that joins needs an address for links");
            }
        }
    }

    /// The joined node's identity.
    public record Joined(ClusterId cluster, NodeId node) {}

    /// Joins, or continues an interrupted join; does nothing if the node has joined already. Waits
    /// at most half a minute per address of the cluster.
    ///
    /// @throws StartRefused if the directory contains something else
    /// @throws dev.quorate.internal.transport.EnrolmentRefused if the cluster refused; its retry
    ///   class states whether a retry can succeed
    /// @throws IOException if the cluster could not be reached, or a file cannot be written
    public static Joined join(Plan plan) throws IOException {
        NodeDirectory directory = new NodeDirectory(plan.directory());
        JoinToken token = plan.token();
        MembershipFile there = catalogOf(directory, token.cluster());
        if (there != null) {
            return new Joined(there.cluster(), there.self());
        }
        begin(directory, token);
        SettingsFile.write(plan.directory(), settings(plan));
        Enrolment.Joined enrolled = Enrolment.join(token, plan.directory(), announcement(plan));
        NodeId self = enrolled.identity().name().node();
        MembershipFile catalog =
                new MembershipFile(
                        token.cluster(), self, 1, peers(plan, enrolled, self), Bytes.EMPTY);
        catalog.save(directory.catalog());
        return new Joined(catalog.cluster(), self);
    }

    /// Cancels an unfinished join. The cluster drops the node when the token expires, or at once
    /// when the token is revoked there.
    ///
    /// @return whether there was an unfinished join
    /// @throws StartRefused if the node has joined already and must leave instead
    public static boolean cancel(Path home) throws IOException {
        NodeDirectory directory = new NodeDirectory(home);
        if (Files.exists(directory.catalog())) {
            throw new StartRefused(
                    home + " contains a node that has joined; use `quorate leave` instead");
        }
        if (!Files.exists(directory.joining())) {
            return false;
        }
        directory.deleteKeys();
        SettingsFile.restoreOriginal(home);
        // last: while the mark exists, an interrupted cancellation can be repeated
        directory.endJoining();
        return true;
    }

    private static @Nullable MembershipFile catalogOf(NodeDirectory directory, ClusterId wanted) {
        if (Files.exists(directory.left())) {
            throw new StartRefused(directory.whyLeft());
        }
        if (!Files.exists(directory.catalog())) {
            return null;
        }
        MembershipFile catalog = MembershipFile.load(directory.catalog());
        if (!catalog.cluster().equals(wanted)) {
            throw new StartRefused(
                    directory.root()
                            + " belongs to "
                            + catalog.self()
                            + " of cluster "
                            + catalog.cluster()
                            + "; a node never changes its cluster");
        }
        return catalog;
    }

    private static void begin(NodeDirectory directory, JoinToken token) throws IOException {
        Path root = directory.root();
        if (Files.exists(directory.joining())) {
            JoinMark begun = JoinMark.load(directory.joining());
            if (!begun.cluster().equals(token.cluster())) {
                throw new StartRefused(
                        root
                                + " contains an unfinished join of cluster "
                                + begun.cluster()
                                + ", but the token is for cluster "
                                + token.cluster()
                                + "; cancel that join first: `quorate join --cancel`");
            }
            if (begun.tokenHash().equals(token.hash())) {
                return;
            }
            // the cluster may have registered the old key for a node that never started
            directory.deleteKeys();
        } else if (!directory.isBlank() || Files.exists(root.resolve(TLS))) {
            throw new StartRefused(root + " already contains a node; nothing was changed");
        } else {
            SettingsFile.keepOriginal(root);
        }
        new NodeDirectory(root).create();
        new JoinMark(token.cluster(), token.hash()).save(directory.joining());
    }

    private static SortedMap<String, String> settings(Plan plan) {
        SortedMap<String, String> settings = new TreeMap<>(plan.settings());
        SettingsFile.putUnlessEmpty(settings, "links.listen", plan.links());
        SettingsFile.putUnlessEmpty(settings, "redis.listen", plan.redis());
        SettingsFile.putUnlessEmpty(settings, "admin.listen", plan.admin());
        return settings;
    }

    private static Announcement announcement(Plan plan) {
        SortedMap<String, String> addresses = new TreeMap<>();
        SettingsFile.putUnlessEmpty(addresses, "admin", plan.admin());
        SettingsFile.putUnlessEmpty(
                addresses, "enrol", plan.settings().getOrDefault("enrol.listen", ""));
        SortedMap<String, String> labels = new TreeMap<>(plan.labels());
        labels.putAll(QuorateConfig.load(plan.directory()).formation().labels());
        return new Announcement(
                plan.links(),
                plan.redis(),
                addresses,
                labels,
                MembershipFile.SUPPORTED.min(),
                MembershipFile.SUPPORTED.max());
    }

    private static List<KnownPeer> peers(Plan plan, Enrolment.Joined enrolled, NodeId self) {
        SortedMap<NodeId, KnownPeer> peers = new TreeMap<>();
        for (EnrolmentReply.Peer peer : enrolled.peers()) {
            peers.put(peer.id(), new KnownPeer(peer.id(), peer.spkiPin(), peer.links()));
        }
        peers.put(self, new KnownPeer(self, enrolled.identity().spkiSha256(), plan.links()));
        return new ArrayList<>(peers.values());
    }
}
