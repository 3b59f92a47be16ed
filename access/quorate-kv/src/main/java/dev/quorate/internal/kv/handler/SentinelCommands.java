package dev.quorate.internal.kv.handler;

import static dev.quorate.internal.kv.handler.CommandPlanner.replying;
import static dev.quorate.internal.listener.request.CommandFlag.LOADING;
import static dev.quorate.internal.listener.request.CommandFlag.NOSCRIPT;
import static dev.quorate.internal.listener.request.CommandFlag.STALE;

import dev.quorate.internal.kv.pubsub.PubSub;
import dev.quorate.internal.kv.route.SentinelView;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.HostPort;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.config.AnnouncedAddress;
import dev.quorate.types.Bytes;
import dev.quorate.types.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sentinel's discovery, with which clients of the plain port find another node. Thread-safe.
final class SentinelCommands {
    /// The definitions of these commands.
    static final List<CommandDefinition<CommandPlanner>> COMMANDS =
            List.of(
                    new CommandFamily<CommandPlanner>(CommandGroup.SERVER)
                            .command("sentinel", -2, NOSCRIPT, LOADING, STALE)
                            .alsoIn(AclCategory.CONNECTION)
                            .subcommands(
                                    "get-master-addr-by-name master masters replicas sentinels"
                                            + " slaves")
                            .doc("2.8.4", "O(N)", "Names a node that is up.")
                            .differs(
                                    "GET-MASTER-ADDR-BY-NAME, MASTER, MASTERS, SENTINELS, REPLICAS,"
                                        + " SLAVES; see [failover](#failover-on-the-plain-port).")
                            .runs(
                                    replying(call ->
                                            call.server().sentinel().reply(call.request()))));

    private static final Bytes SWITCH_CHANNEL = Bytes.utf8("+switch-master");

    private final ServedCluster cluster;
    private final PubSub pubSub;
    private final ListenerOptions.Listener listener;
    private final boolean isNamed;
    private final String name;
    private @Nullable HostPort lastMaster;

    SentinelCommands(
            ServedCluster cluster,
            ListenerOptions options,
            PubSub pubSub,
            ListenerOptions.Listener listener) {
        this.cluster = cluster;
        this.pubSub = pubSub;
        this.listener = listener;
        isNamed = !options.sentinelName().isEmpty();
        name = isNamed ? options.sentinelName() : "mymaster";
    }

    /// Takes the present view. If its master is new, subscribers learn that before any reply names
    /// it.
    synchronized SentinelView refresh() {
        SentinelView view =
                SentinelView.of(
                        cluster.view(),
                        cluster.addresses(AnnouncedAddress.REDIS_PLAIN),
                        listener.host() + ":" + listener.port());
        HostPort before = lastMaster;
        HostPort master = view.masterPort();
        if (master != null && !master.equals(before)) {
            lastMaster = master;
            if (before != null) {
                String message = String.join(" ", name, words(before), words(master));
                // an application with PSUBSCRIBE * that knows nothing of Sentinel must not get it
                pubSub.announce(SWITCH_CHANNEL, Bytes.utf8(message), /* toPatterns= */ isNamed);
            }
        }
        return view;
    }

    private static String words(HostPort address) {
        return address.host() + " " + address.port();
    }

    private Reply reply(List<Bytes> request) throws RefusedException {
        if (listener.role() != ListenerRole.PLAIN) {
            throw RefusedException.because(
                    "ERR unknown command 'SENTINEL' on this port: use the port redis.plain");
        }
        SentinelView view = refresh();
        return switch (CommandSpec.lower(request.get(1))) {
            case "get-master-addr-by-name" -> {
                HostPort master = view.masterPort();
                yield hasName(request) && master != null
                        ? Reply.list(
                                Reply.text(master.host()),
                                Reply.text(Integer.toString(master.port())))
                        : new Reply.NoSequence();
            }
            case "masters" -> {
                requireWords(request, 2);
                yield Reply.list(master(view));
            }
            case "master" -> ifNamed(request, master(view));
            case "sentinels" -> ifNamed(request, new Reply.Sequence(sentinels(view)));
            case "replicas", "slaves" -> ifNamed(request, Reply.list());
            default -> throw ConnectionContext.unknownSubcommand("SENTINEL", request.get(1));
        };
    }

    private static void requireWords(List<Bytes> request, int count) throws RefusedException {
        if (request.size() != count) {
            throw RefusedException.arity("sentinel|" + CommandSpec.lower(request.get(1)));
        }
    }

    private boolean hasName(List<Bytes> request) throws RefusedException {
        requireWords(request, 3);
        return request.get(2).equals(Bytes.utf8(name));
    }

    private Reply ifNamed(List<Bytes> request, Reply reply) throws RefusedException {
        return hasName(request)
                ? reply
                : new Reply.Failure(
                        "ERR No such master with that name: use '"
                                + name
                                + "', or set redis.sentinel-name");
    }

    private Reply master(SentinelView view) {
        NodeId master = view.master();
        Map<String, Object> fields =
                fields(
                        view,
                        master == null ? view.cluster().self() : master,
                        "master",
                        master != null);
        fields.put("name", name);
        fields.put("role-reported", "master");
        fields.put("num-slaves", 0);
        fields.put("num-other-sentinels", sentinels(view).size());
        fields.put("quorum", view.ports().size() / 2 + 1);
        return dictionary(fields);
    }

    private List<Reply> sentinels(SentinelView view) {
        return view.ports().keySet().stream()
                .filter(node -> !node.equals(view.cluster().self()))
                .map(node -> dictionary(fields(view, node, "sentinel", view.isReachable(node))))
                .toList();
    }

    private Map<String, Object> fields(SentinelView view, NodeId node, String role, boolean isUp) {
        HostPort address =
                view.ports().getOrDefault(node, new HostPort(listener.host(), listener.port()));
        String id = "%040x".formatted(node.value());
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", id);
        fields.put("ip", address.host());
        fields.put("port", address.port());
        fields.put("runid", id);
        fields.put("flags", isUp ? role : "s_down," + role + ",disconnected");
        return fields;
    }

    private static Reply dictionary(Map<String, Object> fields) {
        return new Reply.Dictionary(
                fields.entrySet().stream()
                        .flatMap(field -> Stream.of(field.getKey(), field.getValue().toString()))
                        .map(Reply::text)
                        .toList());
    }
}
