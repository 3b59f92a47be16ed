package dev.quorate.internal.node.directory;

import dev.quorate.internal.core.BootHistory.Lineage;
import dev.quorate.internal.core.LostReplica;
import dev.quorate.internal.core.ReplicaRecord;
import dev.quorate.internal.core.StoredReplica;
import dev.quorate.internal.node.directory.StartDecision.Found;
import dev.quorate.internal.node.directory.StartDecision.Restart;
import dev.quorate.internal.raft.Restored;
import dev.quorate.internal.storage.GoneReplica;
import dev.quorate.internal.storage.Journal;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.types.JournalPosition;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/// The files of one node: `quorate.toml`, `catalog`, `lives`, `founding`, `joining`, `left`,
/// `recovery`, `replicas`, `tls/`, `journal/`, `metadata`, `snapshots/`, `states/`, `data/`,
/// `indexes/` and `samples`.
///
/// Decides whether the node restarts, founds, joins or must not start (rule R22). The order of the
/// steps ensures that the next start can decide correctly after a crash at any point:
///
/// ```text
/// found:    group 0's replica into the journal, forced → replicas → catalog → ticket removed
/// restart:  replicas that the journal has lost put in quarantine (rule R7) → replicas → boot
///           epoch raised in the catalog → ticket removed, if one was left
/// join:     mark → key and certificate → catalog; the first data → mark removed
/// ```
public final class NodeDirectory {
    private final Path root;

    /// Names the directory; reads and writes nothing.
    public NodeDirectory(Path root) {
        this.root = root;
    }

    /// The state after a start has been recorded.
    ///
    /// @param catalog as saved
    /// @param replicas the replicas that the node starts with
    /// @param gone replicas that were on this node and must never return
    /// @param lost those among `gone` that are in quarantine
    /// @param hosted the list of hosted replicas, as saved
    public record Begun(
            MembershipFile catalog,
            List<StoredReplica> replicas,
            List<ReplicaId> gone,
            List<LostReplica> lost,
            HostedReplicas hosted,
            Way way) {}

    /// The kind of start.
    public enum Way {
        /// The cluster is not founded yet, as far as this node has seen.
        FOUNDS,
        /// The node restarts in a founded cluster.
        RETURNS,
        /// The node is new in an existing cluster and has no data of it yet.
        JOINS
    }

    /// The directory itself.
    public Path root() {
        return root;
    }

    /// Creates the directory unless it exists. Only its owner may enter a new one: the journal has
    /// all data and the hashes of passwords.
    public void create() throws IOException {
        DurableFiles.createPrivateDirectory(root);
    }

    /// The node's identity.
    public Path catalog() {
        return root.resolve("catalog");
    }

    /// The founding ticket.
    public Path ticket() {
        return root.resolve("founding");
    }

    /// The mark of a node that waits to found or join a cluster with a secret.
    public Path forming() {
        return root.resolve("forming");
    }

    /// The copy of its ticket from which a founder makes those of the others.
    public Path founders() {
        return root.resolve("founders");
    }

    /// Creates [#forming], durably.
    public void beginForming() throws IOException {
        CheckedFile.write(forming(), "QRFORMG1", new byte[0]);
    }

    /// The mark of an unfinished join.
    public Path joining() {
        return root.resolve("joining");
    }

    /// The mark of a node that has left.
    public Path left() {
        return root.resolve("left");
    }

    /// The mark of a node that has served in a majority, although a recovery had declared it lost.
    public Path secondCluster() {
        return root.resolve("second-cluster");
    }

    /// The decision of a recovery that is being applied.
    public Path recovery() {
        return root.resolve("recovery");
    }

    /// The address of the admin interface at the last start, for commands with `--dir`.
    public Path adminAddress() {
        return root.resolve("node.admin");
    }

    /// Why a node that answers is not the one of this directory; empty if it is, or if the
    /// directory does not show that.
    ///
    /// @param cluster the id of its cluster
    public String whyOther(String cluster, long node) {
        StartDecision own;
        try {
            if (Files.exists(catalog())) {
                own = new Restart(MembershipFile.load(catalog()));
            } else if (Files.exists(ticket())) {
                own = new Found(FoundingTicket.load(ticket()));
            } else {
                return Files.exists(forming()) ? root + " belongs to no cluster yet" : "";
            }
        } catch (StartRefused _) {
            return ""; // a user who may only read the settings, or an older build of the command
        }
        return own.cluster().toString().equals(cluster) && own.self().value() == node
                ? ""
                : "%s belongs to node %d of cluster %s"
                        .formatted(root, own.self().value(), own.cluster());
    }

    /// The list of hosted replicas.
    public Path replicas() {
        return root.resolve("replicas");
    }

    /// The log of the node's starts.
    public Path lives() {
        return root.resolve("lives");
    }

    /// The directory of the journal's segments.
    public Path journal() {
        return root.resolve("journal");
    }

    /// The saved state of group 0.
    public MetadataFile metadata() {
        return new MetadataFile(root.resolve("metadata"));
    }

    /// Snapshots taken for other nodes, and snapshots fetched from them.
    public Path snapshots() {
        return root.resolve("snapshots");
    }

    /// Saved states of state machines that keep no files.
    public Path states() {
        return root.resolve("states");
    }

    /// Copies of states that were replaced while replicas differed.
    public Path replaced() {
        return root.resolve("replaced");
    }

    /// One of these copies.
    public Path replaced(GroupId group, long number) {
        return replaced().resolve(group + "-" + number + ".state");
    }

    /// Rows of running queries that do not fit in memory.
    public Path spills() {
        return root.resolve("spills");
    }

    /// Directory for state machines with files.
    public Path data() {
        return root.resolve("data");
    }

    /// The files of an application's storage engine.
    public Path engine() {
        return root.resolve("engine");
    }

    /// The directories whose free space counts. Each may be on a file system of its own.
    public List<Path> volumes() {
        return List.of(root, journal(), data(), engine());
    }

    /// The one of the [#volumes] with the least free space.
    public Path fullestVolume() {
        return volumes().stream()
                .filter(Files::exists)
                .min(Comparator.comparingLong(volume -> volume.toFile().getUsableSpace()))
                .orElse(root);
    }

    /// Directory for the indexes of entities, which the node rebuilds if they are missing.
    public Path indexes() {
        return root.resolve("indexes");
    }

    /// File with the digests of some stored values, which the next program must read alike.
    public Path samples() {
        return root.resolve("samples");
    }

    /// Whether the directory contains no files of a node.
    public boolean isBlank() {
        return Stream.of(catalog(), ticket(), joining(), left()).noneMatch(Files::exists)
                && isEmpty(journal());
    }

    /// Decides how the node starts.
    ///
    /// @throws StartRefused if the node must not start
    public StartDecision decide() {
        if (Files.exists(left())) {
            throw new StartRefused(whyLeft());
        }
        if (Files.exists(recovery())) {
            throw new StartRefused(
                    root
                            + " is being recovered, but that was interrupted: repeat `quorate"
                            + " recover` with the directories of all surviving nodes");
        }
        boolean ticketed = Files.exists(ticket());
        if (Files.exists(joining())) {
            return joins();
        }
        if (Files.exists(catalog())) {
            MembershipFile catalog = MembershipFile.load(catalog());
            if (ticketed) {
                requireSame(catalog, FoundingTicket.load(ticket()));
            }
            if (isEmpty(journal()) && !Files.exists(replicas())) {
                throw lost(
                        catalog.self(), "is missing or empty, and its former content is unknown");
            }
            return new Restart(catalog);
        }
        if (ticketed) {
            return new Found(FoundingTicket.load(ticket()));
        }
        if (!isEmpty(journal())) {
            throw new StartRefused(
                    catalog()
                            + " is missing, but "
                            + journal()
                            + " contains a journal: without the catalog, its owner is unknown;"
                            + " restore the catalog from the source of this directory");
        }
        throw new StartRefused(
                root
                        + " belongs to no cluster: it has neither a catalog nor a founding ticket;"
                        + " create one with `quorate init`, `quorate join` or `quorate dev`, or"
                        + " name the cluster's nodes in the builder or in quorate.node.cluster");
    }

    private StartDecision joins() {
        JoinMark mark = JoinMark.load(joining());
        if (!Files.exists(catalog())) {
            throw new StartRefused(
                    root
                            + " contains an unfinished join of cluster "
                            + mark.cluster()
                            + ": run `quorate join` again, or cancel it with"
                            + " `quorate join --cancel`");
        }
        MembershipFile catalog = MembershipFile.load(catalog());
        if (!catalog.cluster().equals(mark.cluster())) {
            throw new StartRefused(
                    joining()
                            + " is for cluster "
                            + mark.cluster()
                            + ", but this directory belongs to cluster "
                            + catalog.cluster());
        }
        return new StartDecision.Join(catalog);
    }

    /// Removes the join mark: the node has its first data, so a missing journal means a loss from
    /// now on.
    public void endJoining() throws IOException {
        if (Files.exists(joining())) {
            DurableFiles.delete(joining());
        }
    }

    /// Deletes `tls/` of a node that has never run.
    public void deleteKeys() throws IOException {
        DurableFiles.deleteTree(root.resolve("tls"));
    }

    /// Deletes what an interrupted founding or admission has left, except for the node's key.
    public void deleteUnfinishedAdmission() throws IOException {
        DurableFiles.deleteTree(root.resolve("tls/issuers"));
        DurableFiles.delete(founders());
        endJoining();
    }

    /// Marks the node as removed from its cluster: it must never start again.
    public void leave(LeftMark mark) throws IOException {
        mark.save(left());
    }

    /// Why a removed node does not start, as a sentence.
    public String whyLeft() {
        LeftMark mark = LeftMark.load(left());
        return mark.self()
                + " of cluster "
                + mark.cluster()
                + " was removed from the cluster: "
                + mark.why()
                + ". To use this machine again, delete "
                + root
                + " and join with a new token, or start it again if it has cluster.founders. To"
                + " undo a `quorate recover` instead, delete only "
                + left();
    }

    /// Checks that the node's key is the one in the ticket or the catalog.
    ///
    /// @param spkiSha256 hash of the public key; empty for a node without links
    /// @throws StartRefused if the keys differ
    public void requireKey(StartDecision decision, Bytes spkiSha256) {
        Bytes bound =
                switch (decision) {
                    case Found(FoundingTicket ticket) -> ticket.spkiPin();
                    case Restart(MembershipFile catalog) -> pin(catalog);
                    case StartDecision.Join(MembershipFile catalog) -> pin(catalog);
                };
        if (!bound.isEmpty() && spkiSha256.isEmpty()) {
            throw new StartRefused(
                    "links.listen is not set, but "
                            + decision.self()
                            + " of cluster "
                            + decision.cluster()
                            + " has links to other nodes: set it in quorate.toml to the address at"
                            + " which peers reach this node");
        }
        if (!bound.equals(spkiSha256)
                && !spkiSha256.equals(StagedKeys.load(this).getOrDefault(decision.self(), bound))) {
            throw new StartRefused(
                    "the key in "
                            + root.resolve("tls")
                            + " is not the key of "
                            + decision.self()
                            + " of cluster "
                            + decision.cluster()
                            + "; this directory was assembled from two different nodes");
        }
    }

    /// The groups of which the node has had a replica that its journal no longer holds.
    public List<GroupId> endedGroups(StartDecision decision, Journal journal) {
        if (decision instanceof Found) {
            return List.of();
        }
        List<ReplicaId> stored =
                journal.recovered().stream().map(one -> one.replica().self()).toList();
        var known = HostedReplicas.open(replicas(), decision.cluster(), decision.self()).known();
        return Stream.concat(
                        journal.gone().stream().map(GoneReplica::group),
                        known.keySet().stream().filter(one -> !stored.contains(known.get(one))))
                .toList();
    }

    /// Records the start durably, before the node sends any message.
    ///
    /// @throws StartRefused if the journal lacks what the catalog requires, or contains more than
    ///   the ticket allows
    public Begun begin(StartDecision decision, Journal journal) {
        try {
            // from now on, the key must not get a ticket or certificate again (rule R7)
            if (Files.exists(forming())) {
                DurableFiles.delete(forming());
            }
            return switch (decision) {
                case Restart(MembershipFile catalog) -> restart(catalog, journal);
                case StartDecision.Join(MembershipFile catalog) -> join(catalog, journal);
                case Found(FoundingTicket ticket) -> found(ticket, journal);
            };
        } catch (IOException failure) {
            throw new StartRefused(root + " cannot be written: " + failure, failure);
        }
    }

    /// Records the new start in the log of starts, before the node connects to a peer.
    ///
    /// @param end end of the journal as the previous start left it
    /// @return the starts to announce to peers
    public Lineage beginLife(MembershipFile catalog, JournalPosition end) {
        try {
            long nonce = new SecureRandom().nextLong();
            BootLog log = BootLog.begin(lives(), catalog.bootEpoch(), nonce, end);
            log.save(lives());
            return log.lineage();
        } catch (IOException failure) {
            throw new StartRefused(root + " cannot be written: " + failure, failure);
        }
    }

    private Begun restart(MembershipFile catalog, Journal journal) throws IOException {
        HostedReplicas hosted = hosted(catalog);
        journal.quarantineMissing(hosted.known());
        List<StoredReplica> stored = journal.recovered();
        // a quarantined replica of group 0 can be replaced by the other nodes
        boolean mayHeal =
                catalog.peers().size() > 1
                        && journal.gone().stream().anyMatch(one -> isOfGroupZero(one.group()));
        if (!mayHeal && stored.stream().noneMatch(one -> isOfGroupZero(one.replica().group()))) {
            throw lost(catalog.self(), "holds no replica of group 0");
        }
        Begun begun =
                next(
                        catalog,
                        journal,
                        hosted,
                        catalog.founding().isEmpty() ? Way.RETURNS : Way.FOUNDS);
        if (Files.exists(ticket())) {
            DurableFiles.delete(ticket());
        }
        return begun;
    }

    /// Records the start of a joining node. It may have no replica yet; replicas that it had and
    /// lost are put in quarantine.
    private Begun join(MembershipFile catalog, Journal journal) throws IOException {
        HostedReplicas hosted = hosted(catalog);
        journal.quarantineMissing(hosted.known());
        return next(catalog, journal, hosted, Way.JOINS);
    }

    private Begun next(MembershipFile catalog, Journal journal, HostedReplicas hosted, Way way)
            throws IOException {
        List<StoredReplica> stored = journal.recovered();
        hosted.settle(stored);
        hosted.save();
        MembershipFile next = catalog.nextBoot();
        next.save(catalog());
        return new Begun(next, stored, gone(journal), lost(journal), hosted, way);
    }

    private HostedReplicas hosted(MembershipFile catalog) {
        return HostedReplicas.open(replicas(), catalog.cluster(), catalog.self());
    }

    private static boolean isOfGroupZero(GroupId group) {
        return group.equals(GroupId.METADATA);
    }

    private static List<ReplicaId> gone(Journal journal) {
        return journal.gone().stream().map(GoneReplica::replica).toList();
    }

    private static List<LostReplica> lost(Journal journal) {
        return journal.gone().stream()
                .filter(one -> one.end() == GoneReplica.End.QUARANTINED)
                .map(one -> new LostReplica(one.group(), one.replica(), one.cause()))
                .toList();
    }

    private Begun found(FoundingTicket ticket, Journal journal) throws IOException {
        StoredReplica first = new StoredReplica(metadataReplica(ticket), Restored.NOTHING);
        List<StoredReplica> stored = journal.recovered();
        if (stored.isEmpty()) {
            journal.create(first.replica());
            journal.commit();
        } else if (!stored.equals(List.of(first))) {
            // more than the empty replica means that the node had a catalog before
            throw new StartRefused(
                    journal()
                            + " holds data of a node that has run before, but "
                            + catalog()
                            + " is missing: a founding ticket requires an empty journal");
        }
        MembershipFile catalog =
                new MembershipFile(
                        ticket.cluster(), ticket.self(), 1, ticket.peers(), ticket.founding());
        Files.deleteIfExists(replicas()); // left by an interrupted founding
        HostedReplicas hosted = hosted(catalog);
        hosted.settle(List.of(first));
        hosted.save();
        catalog.save(catalog());
        DurableFiles.delete(ticket());
        return new Begun(catalog, List.of(first), List.of(), List.of(), hosted, Way.FOUNDS);
    }

    private ReplicaRecord metadataReplica(FoundingTicket ticket) {
        for (Member member : ticket.metadataMembers()) {
            if (member.node().equals(ticket.self())) {
                return new ReplicaRecord(
                        GroupId.METADATA, member.replica(), ticket.metadataMembers());
            }
        }
        throw new StartRefused(ticket() + " names no replica of group 0 for " + ticket.self());
    }

    private void requireSame(MembershipFile catalog, FoundingTicket ticket) {
        if (!catalog.cluster().equals(ticket.cluster()) || !catalog.self().equals(ticket.self())) {
            throw new StartRefused(
                    ticket()
                            + " is for "
                            + ticket.self()
                            + " of cluster "
                            + ticket.cluster()
                            + ", but this directory belongs to "
                            + catalog.self()
                            + " of cluster "
                            + catalog.cluster());
        }
    }

    private StartRefused lost(NodeId self, String what) {
        return new StartRefused(
                journal()
                        + " "
                        + what
                        + ", but "
                        + catalog()
                        + " shows that "
                        + self
                        + " has already run: its data is lost. A node that lost its votes must"
                        + " not vote again under the same identity (rule R7)");
    }

    private static Bytes pin(MembershipFile catalog) {
        for (KnownPeer peer : catalog.peers()) {
            if (peer.id().equals(catalog.self())) {
                return peer.spkiPin();
            }
        }
        return Bytes.EMPTY;
    }

    private static boolean isEmpty(Path directory) {
        if (!Files.isDirectory(directory)) {
            return true;
        }
        try (Stream<Path> files = Files.list(directory)) {
            // a lock file contains no data
            return files.allMatch(file -> file.getFileName().toString().endsWith("lock"));
        } catch (IOException failure) {
            throw new StartRefused(directory + " cannot be read: " + failure, failure);
        }
    }
}
