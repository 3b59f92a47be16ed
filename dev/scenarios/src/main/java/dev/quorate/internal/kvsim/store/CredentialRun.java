package dev.quorate.internal.kvsim.store;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.internal.node.health.Problem;
import dev.quorate.internal.sim.SimCluster;
import dev.quorate.internal.sim.Simulation;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Nodes restart with new password files or without one, while operators change, restore and reset
/// the user `default`. In the end the latest file is in force on all nodes, or each node reports
/// that it is not. Unless an operator has replaced the password, it is in force.
public final class CredentialRun {
    private static final int ROUNDS = 12;
    private static final String STRANGER = "stranger";

    private final SimStore store;
    private final SimCluster cluster;
    private final Map<NodeId, CredentialNode> nodes = new TreeMap<>();

    /// The file that each node reads at its next start.
    private final Map<NodeId, String> files = new TreeMap<>();

    /// The nodes that run an operation.
    private final Set<CredentialNode> busy = new HashSet<>();

    private final List<String> earlierFiles = new ArrayList<>();

    /// The node that always has a file.
    private final NodeId keeper;

    private final boolean replacesPasswords;

    /// Changes of rules without a reply. One may have missed a rotation.
    private int openChanges;

    public CredentialRun(SimStore store) {
        this.store = store;
        cluster = store.cluster;
        keeper = store.nodes().getFirst();
        replacesPasswords = store.random.chance(0.3);
    }

    public void play() {
        Simulation simulation = cluster.simulation();
        List<NodeId> all = store.nodes();
        store.repeat(Duration.ofMillis(10), this::follow);
        simulation.run(Duration.ofMillis(50));
        if (store.random.nextBoolean()) {
            operate(node -> node.change("-flushall"));
            simulation.run(Duration.ofSeconds(1));
        }
        restart(keeper, newFile());
        simulation.run(Duration.ofSeconds(3));
        for (int round = 0; round < ROUNDS; round++) {
            NodeId node = store.random.pick(all);
            switch (store.random.nextInt(4)) {
                case 0 ->
                        restart(
                                node,
                                node.equals(keeper) || store.random.nextBoolean() ? newFile() : "");
                case 1 ->
                        simulation
                                .partition(node)
                                .run(Duration.ofMillis(store.random.nextInt(800)))
                                .heal();
                default -> operate(nextOperation());
            }
            simulation.run(
                    Duration.ofMillis(
                            store.random.nextInt(store.random.nextBoolean() ? 60 : 1_000)));
        }
        simulation.heal().run(Duration.ofSeconds(5));
        String last = newFile();
        for (NodeId node : all) {
            restart(node, node.equals(keeper) || store.random.nextBoolean() ? last : "");
            simulation.run(Duration.ofSeconds(3));
        }
        check(last);
        if (cluster.hasEdition(4)) {
            restoreNewerFile(last);
        }
        store.stop();
    }

    /// Rule U4 for the backup of a cluster that had this one's file, and has replaced it.
    private void restoreNewerFile(String last) {
        String replaced = ClusterSettings.REDIS_PASSWORDS_REPLACED;
        TreeMap<String, String> saved =
                new TreeMap<>(
                        Map.of(
                                ClusterSettings.REDIS_PASSWORD,
                                "backup " + Credentials.hashOf(Bytes.utf8("newer")),
                                replaced,
                                Credentials.hashOf(Bytes.utf8(last))));
        if (!store.process(keeper).node.metadata().settings().containsKey(replaced)) {
            throw cluster.unsafe("the cluster has forgotten its earlier files");
        }
        operate(node -> node.restore(saved));
        cluster.simulation().run(Duration.ofSeconds(3));
        if (nodes.values().stream().anyMatch(node -> node.accepts(last))) {
            throw cluster.unsafe("a restore has left a replaced password in force");
        }
    }

    private Consumer<CredentialNode> nextOperation() {
        String old = "#" + Credentials.hashOf(Bytes.utf8("backup"));
        return switch (store.random.nextInt(replacesPasswords ? 7 : 4)) {
            case 0 -> node -> node.change(store.random.pick(List.of("-flushall", "+@quorate")));
            case 1 ->
                    node ->
                            node.restore(
                                    new TreeMap<>(
                                            Map.of(Credentials.DEFAULT_USER, "on nopass +@all")));
            case 2 ->
                    node ->
                            node.restore(
                                    new TreeMap<>(
                                            Map.of(
                                                    Credentials.DEFAULT_USER,
                                                    "on " + old,
                                                    ClusterSettings.REDIS_PASSWORD,
                                                    "backup " + old.substring(1))));
            case 3 -> node -> node.reset("reset");
            case 4 -> node -> node.change("nopass");
            default -> node -> node.change("resetpass", ">rule");
        };
    }

    private String newFile() {
        earlierFiles.add("file" + earlierFiles.size());
        return earlierFiles.getLast();
    }

    private void restart(NodeId node, String file) {
        cluster.event(node + " restarts with the file '" + file + "'");
        files.put(node, file);
        cluster.simulation().crash(node).restart(node);
    }

    private void operate(Consumer<CredentialNode> operation) {
        CredentialNode node = store.random.pick(List.copyOf(nodes.values()));
        if (busy.add(node)) {
            openChanges++;
            node.process.after(
                    0,
                    () ->
                            node.process.spawn(() -> {
                                try {
                                    operation.accept(node);
                                    openChanges--;
                                    store.count("changes of the user");
                                } catch (CredentialNode.Unanswered _) {
                                    cluster.event("a change of the user is in doubt");
                                }
                                busy.remove(node);
                            }));
        }
    }

    private void follow() {
        for (NodeId id : store.nodes()) {
            CredentialNode node = nodes.get(id);
            if (node == null || !node.process.equals(store.process(id))) {
                node = new CredentialNode(store.process(id), files.getOrDefault(id, ""));
                nodes.put(id, node);
            }
            node.follow();
            if (!replacesPasswords && !node.file.isEmpty() && node.accepts(STRANGER)) {
                throw cluster.unsafe(id + " has a password file, and admits a stranger");
            }
        }
    }

    private void check(String last) {
        earlierFiles.removeLast();
        earlierFiles.add(STRANGER);
        new ProblemChecks(store)
                .lists()
                .forEach((id, problems) -> {
                    CredentialNode node = Objects.requireNonNull(nodes.get(id));
                    boolean isReported =
                            problems.stream()
                                    .anyMatch(one -> one.kind() == Problem.Kind.SECURITY_DIFFERS);
                    boolean isInForce =
                            node.accepts(last) && earlierFiles.stream().noneMatch(node::accepts);
                    boolean mayBeReplaced = replacesPasswords || openChanges > 0;
                    if (isInForce == isReported
                            || (!isInForce && !mayBeReplaced)
                            || node.accepts(STRANGER)) {
                        throw cluster.unsafe(
                                "%s accepts its file: %s, and the earlier passwords %s; its problems are %s"
                                        .formatted(
                                                id,
                                                node.accepts(last),
                                                earlierFiles.stream()
                                                        .filter(node::accepts)
                                                        .toList(),
                                                problems));
                    }
                    store.count(isInForce ? "files in force" : "files reported");
                });
    }
}
