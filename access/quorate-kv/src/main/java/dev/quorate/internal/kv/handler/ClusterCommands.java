package dev.quorate.internal.kv.handler;

import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.listener.topology.Topology;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// `CLUSTER …`: the topology in the formats of Redis Cluster.
///
/// @see <a href="https://redis.io/docs/latest/commands/cluster-nodes/">CLUSTER NODES,
///   "Serialization format"</a>
final class ClusterCommands {
    private ClusterCommands() {}

    /// @param role of the listener that was asked
    static Reply answer(List<Bytes> request, Topology topology, ListenerRole role)
            throws RefusedException {
        String subcommand = CommandSpec.lower(request.get(1));
        int arity =
                switch (subcommand) {
                    case "slots", "shards", "nodes", "info", "myid", "myshardid" -> 2;
                    case "keyslot", "replicas", "slaves" -> 3;
                    case "reset",
                            "meet",
                            "forget",
                            "failover",
                            "replicate",
                            "addslots",
                            "delslots",
                            "addslotsrange",
                            "delslotsrange",
                            "flushslots",
                            "setslot",
                            "bumpepoch",
                            "saveconfig",
                            "set-config-epoch" ->
                            throw RefusedException.because(
                                    "ERR the cluster arranges itself: CLUSTER "
                                            + request.get(1).toUtf8()
                                            + " is refused");
                    default -> throw ConnectionContext.unknownSubcommand("CLUSTER", request.get(1));
                };
        if (request.size() != arity) {
            throw RefusedException.arity("cluster|" + subcommand);
        }
        return switch (subcommand) {
            case "slots" -> slots(topology);
            case "shards" -> shards(topology);
            case "nodes" -> new Reply.Verbatim(lines(topology, topology.nodes(), role));
            case "replicas", "slaves" -> replicas(topology, request.get(2).toUtf8(), role);
            case "myshardid" -> {
                Topology.Node self = topology.self(role);
                Topology.Node master = topology.masterOf(self);
                yield Reply.text((master == null ? self : master).redisId());
            }
            case "info" -> new Reply.Verbatim(info(topology));
            case "keyslot" -> new Reply.Int(KeySlot.of(request.get(2).toByteArray()));
            default -> Reply.text(topology.self(role).redisId());
        };
    }

    private static Reply slots(Topology topology) {
        List<Reply> entries = new ArrayList<>();
        for (Topology.Range range : topology.ranges()) {
            List<Reply> entry = new ArrayList<>();
            entry.add(new Reply.Int(range.first()));
            entry.add(new Reply.Int(range.last()));
            entry.add(slotNode(range.master()));
            topology.replicasOf(range.master()).forEach(replica -> entry.add(slotNode(replica)));
            entries.add(new Reply.Sequence(entry));
        }
        return new Reply.Sequence(entries);
    }

    private static Reply slotNode(Topology.Node node) {
        return Reply.list(
                Reply.text(host(node)),
                new Reply.Int(port(node)),
                Reply.text(node.redisId()),
                Reply.list());
    }

    private static Reply shards(Topology topology) {
        Map<Topology.Node, List<Reply>> slotsOf = new LinkedHashMap<>();
        for (Topology.Range range : topology.ranges()) {
            List<Reply> slots = slotsOf.computeIfAbsent(range.master(), _ -> new ArrayList<>());
            slots.add(new Reply.Int(range.first()));
            slots.add(new Reply.Int(range.last()));
        }
        List<Reply> shards = new ArrayList<>();
        slotsOf.forEach((master, slots) -> {
            List<Reply> nodes = new ArrayList<>();
            nodes.add(shardNode(master, true));
            topology.replicasOf(master).forEach(replica -> nodes.add(shardNode(replica, false)));
            shards.add(
                    Reply.map(
                            Reply.text("slots"),
                            new Reply.Sequence(slots),
                            Reply.text("nodes"),
                            new Reply.Sequence(nodes)));
        });
        return new Reply.Sequence(shards);
    }

    private static Reply shardNode(Topology.Node node, boolean leads) {
        return Reply.map(
                Reply.text("id"),
                Reply.text(node.redisId()),
                Reply.text("port"),
                new Reply.Int(port(node)),
                Reply.text("ip"),
                Reply.text(host(node)),
                Reply.text("endpoint"),
                Reply.text(host(node)),
                Reply.text("role"),
                Reply.text(leads ? "master" : "replica"),
                Reply.text("replication-offset"),
                new Reply.Int(0),
                Reply.text("health"),
                Reply.text(node.linkUp() ? "online" : "fail"));
    }

    private static Reply replicas(Topology topology, String redisId, ListenerRole role)
            throws RefusedException {
        Topology.Node master =
                topology.nodes().stream()
                        .filter(node -> node.redisId().equals(redisId))
                        .findFirst()
                        .orElseThrow(() -> RefusedException.because("ERR Unknown node " + redisId));
        if (topology.masterOf(master) != null) {
            throw RefusedException.because("ERR The specified node is not a master");
        }
        List<Reply> lines = new ArrayList<>();
        for (Topology.Node replica : topology.replicasOf(master)) {
            lines.add(Reply.text(lines(topology, List.of(replica), role).strip()));
        }
        return new Reply.Sequence(lines);
    }

    private static String lines(Topology topology, List<Topology.Node> nodes, ListenerRole role) {
        StringBuilder text = new StringBuilder();
        for (Topology.Node node : nodes) {
            Topology.Node master = topology.masterOf(node);
            text.append(node.redisId()).append(' ').append(host(node)).append(':');
            text.append(port(node))
                    .append("@0 ")
                    .append(flags(node, master, node.equals(topology.self(role))));
            text.append(' ').append(master == null ? "-" : master.redisId());
            text.append(" 0 0 ").append(topology.view().epoch());
            text.append(node.linkUp() ? " connected" : " disconnected");
            for (Topology.Range range : topology.rangesOf(node)) {
                text.append(' ').append(range.first()).append('-').append(range.last());
            }
            text.append('\n');
        }
        return text.toString();
    }

    private static String flags(
            Topology.Node node, Topology.@Nullable Node master, boolean isSelf) {
        List<String> flags = new ArrayList<>();
        if (isSelf) {
            flags.add("myself");
        }
        flags.add(master == null ? "master" : "slave");
        if (!node.linkUp()) {
            flags.add("fail?");
        }
        if (node.address() == null) {
            flags.add("noaddr");
        }
        return String.join(",", flags);
    }

    private static String info(Topology topology) {
        int served = topology.slotsServed();
        long down = topology.nodes().stream().filter(node -> !node.linkUp()).count();
        Map<String, Object> facts = new LinkedHashMap<>();
        facts.put("cluster_state", served == KeySlot.COUNT ? "ok" : "fail");
        facts.put("cluster_slots_assigned", topology.slotsAssigned());
        facts.put("cluster_slots_ok", served);
        facts.put("cluster_slots_pfail", 0);
        facts.put("cluster_slots_fail", KeySlot.COUNT - served);
        facts.put("cluster_known_nodes", topology.nodes().size());
        facts.put("cluster_nodes_unreachable", down);
        facts.put("cluster_size", topology.leaders());
        facts.put("cluster_current_epoch", topology.view().epoch());
        facts.put("cluster_my_epoch", topology.view().epoch());
        return facts.entrySet().stream()
                .map(fact -> fact.getKey() + ":" + fact.getValue() + "\r\n")
                .collect(Collectors.joining());
    }

    private static String host(Topology.Node node) {
        return node.address() == null ? "" : node.address().host();
    }

    private static int port(Topology.Node node) {
        return node.address() == null ? 0 : node.address().port();
    }
}
