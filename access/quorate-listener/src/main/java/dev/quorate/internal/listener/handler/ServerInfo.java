package dev.quorate.internal.listener.handler;

import dev.quorate.api.ClusterRole;
import dev.quorate.internal.listener.client.ClientRegistry;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.KvCounters;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.HostPort;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.listener.topology.Topology;
import dev.quorate.types.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/// `INFO`: server statistics under Redis's names, for monitoring tools.
public final class ServerInfo {
    private static final List<String> SECTIONS =
            List.of(
                    "server",
                    "clients",
                    "memory",
                    "persistence",
                    "stats",
                    "replication",
                    "cpu",
                    "errorstats",
                    "cluster",
                    "keyspace",
                    "commandstats");

    /// Changes when the process restarts.
    private static final String RUN_ID = "%040x".formatted(new BigInteger(160, new SecureRandom()));

    private final ClientRegistry clients;
    private final int port;
    private final ListenerRole role;
    private final boolean clustered;
    private final Supplier<ClusterRole> clusterRole;
    private final long openedNanos;

    /// What only the store knows.
    ///
    /// @param keyspace the lines of that section
    public record StoreFacts(
            long expiredKeys, int channels, int patterns, Map<String, Object> keyspace) {
        static final StoreFacts NONE = new StoreFacts(0, 0, 0, Map.of());
    }

    ServerInfo(
            ClientRegistry clients,
            ListenerOptions.Listener listener,
            Supplier<ClusterRole> clusterRole,
            long nowNanos) {
        this.clusterRole = clusterRole;
        this.clients = clients;
        this.port = listener.port();
        this.role = listener.role();
        this.clustered = listener.role() != ListenerRole.PLAIN;
        this.openedNanos = nowNanos;
    }

    /// The sections that a request names.
    static List<String> sections(List<Bytes> request) {
        return request.stream().skip(1).limit(64).map(CommandSpec::lower).toList();
    }

    /// Whether the answer includes the number of keys.
    public static boolean wantsKeyspace(List<String> sections) {
        return wants(sections, "keyspace");
    }

    /// Renders the given sections, or all if the list is empty.
    Reply render(List<String> sections, KvCounters counters, Topology topology, StoreFacts store) {
        StringBuilder text = new StringBuilder();
        for (String section : SECTIONS) {
            if (wants(sections, section)) {
                if (!text.isEmpty()) {
                    text.append("\r\n");
                }
                int capitals = section.equals("cpu") ? section.length() : 1;
                text.append("# ").append(section.substring(0, capitals).toUpperCase(Locale.ROOT));
                text.append(section, capitals, section.length()).append("\r\n");
                facts(section, counters, topology, store)
                        .forEach((name, value) ->
                                text.append(name).append(':').append(value).append("\r\n"));
            }
        }
        return new Reply.Verbatim(text.toString());
    }

    private static boolean wants(List<String> sections, String section) {
        boolean isDefault = !section.equals("commandstats");
        return (isDefault && (sections.isEmpty() || sections.contains("default")))
                || sections.contains(section)
                || sections.contains("all")
                || sections.contains("everything");
    }

    private Map<String, Object> facts(
            String section, KvCounters counters, Topology topology, StoreFacts store) {
        Map<String, Object> facts = new LinkedHashMap<>();
        switch (section) {
            case "server" -> server(facts);
            case "clients" -> {
                facts.put("connected_clients", counters.connections());
                facts.put(
                        "blocked_clients",
                        clients.sessions().stream().filter(ConnectionContext::isBlocked).count());
                facts.put("maxclients", clients.connectionsMax());
            }
            case "memory" -> memory(facts, counters);
            case "persistence" -> {
                facts.put("loading", 0);
                facts.put("aof_enabled", 1);
            }
            case "stats" -> stats(facts, counters, store);
            case "replication" -> replication(facts, topology);
            case "cluster" -> facts.put("cluster_enabled", clustered ? 1 : 0);
            case "cpu" -> cpu(facts);
            case "errorstats" -> clients.liveCounters().addErrorCodesTo(facts);
            case "keyspace" -> facts.putAll(store.keyspace());
            case "commandstats" -> clients.commandStats().addTo(facts);
            default -> throw new IllegalStateException("unknown section: " + section);
        }
        return facts;
    }

    private void server(Map<String, Object> facts) {
        long upSeconds = (System.nanoTime() - openedNanos) / 1_000_000_000;
        facts.put("redis_version", ConnectionContext.redisVersion());
        facts.put("server_name", "quorate");
        facts.put("redis_mode", clustered ? "cluster" : "standalone");
        facts.put("os", System.getProperty("os.name") + " " + System.getProperty("os.arch"));
        facts.put("arch_bits", 64);
        facts.put("java_version", Runtime.version());
        facts.put("process_id", ProcessHandle.current().pid());
        facts.put("run_id", RUN_ID);
        facts.put("tcp_port", port);
        facts.put("uptime_in_seconds", upSeconds);
        facts.put("uptime_in_days", upSeconds / 86_400);
    }

    private static void memory(Map<String, Object> facts, KvCounters counters) {
        Runtime runtime = Runtime.getRuntime();
        long usedBytes = runtime.totalMemory() - runtime.freeMemory();
        facts.put("used_memory", usedBytes);
        facts.put("used_memory_human", human(usedBytes));
        facts.put("total_heap_memory", runtime.totalMemory());
        facts.put("max_heap_memory", runtime.maxMemory());
        facts.put("mem_clients_normal", counters.heldBytes());
        facts.put("maxmemory", 0);
        facts.put("maxmemory_human", "0B");
        facts.put("maxmemory_policy", "noeviction");
    }

    private static String human(long bytes) {
        double mebibytes = bytes / (double) (1 << 20);
        return mebibytes < 1024
                ? String.format(Locale.ROOT, "%.2fM", mebibytes)
                : String.format(Locale.ROOT, "%.2fG", mebibytes / 1024);
    }

    /// The JVM reports one CPU time, which includes that of the kernel.
    private static void cpu(Map<String, Object> facts) {
        long millis =
                ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toMillis();
        facts.put("used_cpu_user", BigDecimal.valueOf(millis, 3).toPlainString());
    }

    private void stats(Map<String, Object> facts, KvCounters counters, StoreFacts store) {
        facts.put("total_connections_received", counters.connectionsAccepted());
        facts.put("total_commands_processed", counters.commands());
        facts.put("total_net_input_bytes", counters.bytesIn());
        facts.put("total_net_output_bytes", counters.bytesOut());
        facts.put("rejected_connections", counters.connectionsRefused());
        facts.put("expired_keys", store.expiredKeys());
        facts.put("evicted_keys", 0);
        facts.put("keyspace_hits", clients.liveCounters().hits.sum());
        facts.put("keyspace_misses", clients.liveCounters().misses.sum());
        facts.put("pubsub_channels", store.channels());
        facts.put("pubsub_patterns", store.patterns());
        facts.put("total_reads_processed", counters.reads());
        facts.put("total_writes_processed", counters.writes());
        facts.put("total_error_replies", counters.errors());
        facts.put("total_moved_replies", counters.moved());
        facts.put("total_unknown_replies", counters.unknown());
    }

    /// A closed cluster has no master, so that a proxy which looks for one passes it over.
    private void replication(Map<String, Object> facts, Topology topology) {
        ClusterRole own = clusterRole.get();
        if (own != ClusterRole.ACTIVE) {
            facts.put("role", "slave");
            facts.put("master_link_status", "down");
            facts.put("connected_slaves", 0);
            facts.put("cluster_role", own.name().toLowerCase(Locale.ROOT));
            return;
        }
        if (!clustered) {
            facts.put("role", "master");
            facts.put("connected_slaves", 0);
            return;
        }
        Topology.Node self = topology.self(role);
        Topology.Node master = topology.masterOf(self);
        if (master != null && master.address() != null) {
            HostPort address = master.address();
            facts.put("role", "slave");
            facts.put("master_host", address.host());
            facts.put("master_port", address.port());
            facts.put("master_link_status", master.linkUp() ? "up" : "down");
            facts.put("connected_slaves", 0);
            return;
        }
        List<Topology.Node> replicas = topology.replicasOf(self);
        facts.put("role", "master");
        facts.put("connected_slaves", replicas.size());
    }
}
