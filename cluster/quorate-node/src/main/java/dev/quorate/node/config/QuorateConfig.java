package dev.quorate.node.config;

import dev.quorate.api.ReadLevel;
import dev.quorate.internal.core.NodeConfig.NodeLimits;
import dev.quorate.internal.node.config.AnnouncedAddress;
import dev.quorate.internal.node.config.FormationSettings;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.config.SettingType;
import dev.quorate.internal.node.config.Settings;
import dev.quorate.internal.placement.DiskSpace;
import dev.quorate.internal.raft.RaftConfig;
import dev.quorate.internal.storage.JournalOptions;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/// The configuration of a node. Immutable.
///
/// @param directory contains `quorate.toml` and the node's data
/// @param raftLimits limits for what a replica buffers and sends at once
/// @param drain how long a stopping node may take to hand over its leadership
/// @param replaceAfter how long a node may be silent before its replicas are replaced on others
/// @param doors listeners for clients and operators; used by the application, not by the node
///   itself
/// @param explained every setting with its value and origin
public record QuorateConfig(
        Path directory,
        LinkSettings links,
        RaftConfig.Timing timing,
        RaftConfig.Limits raftLimits,
        JournalSettings journal,
        ApplySettings apply,
        NodeLimits limits,
        Duration drain,
        Duration replaceAfter,
        Doors doors,
        List<Settings.Effective> explained) {
    /// The configuration file's name in the node's directory.
    public static final String FILE = "quorate.toml";

    /// Fits an Ethernet frame, also inside a tunnel.
    private static final int UDP_PAYLOAD_BYTES = 1_200;

    /// Fits the smallest common MTU of loopback interfaces, that of macOS.
    private static final int LOOPBACK_PAYLOAD_BYTES = 16_000;

    private static final Pattern LOOPBACK =
            Pattern.compile("(127(\\.\\d{1,3}){3}|\\[::1]|localhost):\\d+");

    private static final long BULK_RATE_MIN = 1 << 20;

    /// Settings of the links.
    ///
    /// @param listen `host:port` for peers; empty on a node without links
    /// @param seeds where to look for peers whose addresses have changed; `host:port`,
    ///   comma-separated
    /// @param udpPayloadBytes largest UDP payload sent
    /// @param transport `quic` or `tcp`
    /// @param bulkPort port from which peers fetch snapshots; 0 if the node chooses it
    /// @param bulkBytesPerSecond maximum rate at which snapshots are sent
    /// @param enrol `host:port` where other nodes request certificates (TCP)
    /// @param certificateValidity validity of the certificates that this node issues
    /// @param announce `host:port` that peers connect to; empty for `listen`
    public record LinkSettings(
            String listen,
            String seeds,
            int udpPayloadBytes,
            String transport,
            int bulkPort,
            long bulkBytesPerSecond,
            String enrol,
            Duration certificateValidity,
            String announce) {

        /// The `host:port` that peers connect to.
        public String announced() {
            return announce.isEmpty() ? listen : announce;
        }
    }

    /// Disk usage of the journal.
    ///
    /// @param segmentBytes size of a segment
    /// @param budgetBytes size above which old segments are rewritten and freed
    /// @param snapshotBytes maximum size of all snapshots, in addition to the journal
    public record JournalSettings(
            int segmentBytes, long budgetBytes, long quotaBytes, long snapshotBytes) {
        /// The options for the journal of a node.
        public JournalOptions options(ClusterId cluster, NodeId self) {
            return JournalOptions.of(cluster, self)
                    .withSegments(segmentBytes, Limits.ENTRY_BYTES_MAX)
                    .withBudgetBytes(budgetBytes);
        }
    }

    /// Settings of the state machines' lanes.
    ///
    /// @param lanes threads that run state machines
    /// @param flushEvery interval at which applied commands are made durable
    public record ApplySettings(int lanes, Duration flushEvery) {}

    /// Files for encrypted connections of Redis clients.
    ///
    /// @param certificate empty for plain TCP
    /// @param key private key of the certificate
    /// @param clientAuthority issuers of the certificates that clients must have; empty if they
    ///   need none
    public record RedisTls(String certificate, String key, String clientAuthority) {
        /// Plain TCP.
        public static final RedisTls NONE = new RedisTls("", "", "");
    }

    /// The log of slow commands.
    ///
    /// @param threshold shortest duration of an entry
    /// @param length number of entries
    public record SlowLogSettings(Duration threshold, int length) {
        /// Largest number of entries.
        public static final int LENGTH_MAX = 10_000;

        static final SlowLogSettings DEFAULT = new SlowLogSettings(Duration.ofMillis(100), 128);
    }

    /// Traces of commands.
    ///
    /// @param endpoint URL of the collector; empty for no traces
    /// @param ratio share of the commands that are traced, from 0 to 1
    public record TracingSettings(String endpoint, double ratio) {
        static final TracingSettings NONE = new TracingSettings("", 0);
    }

    /// Listeners for clients and operators, and the storage engine.
    ///
    /// @param redis `host:port` for Redis clients; empty for none
    /// @param admin `host:port` for operators; empty for none
    /// @param readOnly consistency of reads for a Redis client that has sent `READONLY`
    /// @param engine `rocksdb` or `memory`
    /// @param redisAnnounce `host:port` announced to Redis clients; empty for `redis`, see
    ///   [AnnouncedAddress]
    /// @param redisPlain `host:port` for Redis clients that do not support Redis Cluster; empty for
    ///   none
    /// @param redisReplica `host:port` for reads from replicas; empty for none
    /// @param redisTls certificate for Redis clients
    /// @param redisClientsMax maximum number of connected Redis clients
    /// @param reads consistency of reads for Redis clients that have not sent `READONLY`
    public record Doors(
            String redis,
            ReadLevel readOnly,
            String admin,
            String engine,
            String redisAnnounce,
            String redisPlain,
            String redisReplica,
            RedisTls redisTls,
            AdminTls adminTls,
            SlowLogSettings slowLog,
            TracingSettings tracing,
            int redisClientsMax,
            ReadLevel reads) {
        private static final int CLIENTS_MAX = 1_000;

        /// Settings without TLS.
        public Doors(
                String redis,
                ReadLevel readOnly,
                String admin,
                String engine,
                String redisAnnounce,
                String redisPlain,
                String redisReplica) {
            this(
                    redis,
                    readOnly,
                    admin,
                    engine,
                    redisAnnounce,
                    redisPlain,
                    redisReplica,
                    RedisTls.NONE,
                    AdminTls.NONE,
                    SlowLogSettings.DEFAULT,
                    TracingSettings.NONE,
                    CLIENTS_MAX,
                    ReadLevel.LINEARIZABLE);
        }
    }

    /// The listener for operators with TLS. Files are relative to the node's directory, or
    /// absolute.
    ///
    /// @param listen `host:port`; empty for none
    /// @param certificate certificate with its chain
    /// @param clientAuthority authorities of client certificates; empty for none
    public record AdminTls(String listen, String certificate, String key, String clientAuthority) {
        static final AdminTls NONE = new AdminTls("", "", "", "");
    }

    /// Loads the configuration of the node in `directory` from its file and the process's
    /// environment.
    ///
    /// @throws ConfigRefused if a setting is unknown or its value is not allowed
    public static QuorateConfig load(Path directory) {
        return load(directory, System.getenv(), Map.of());
    }

    /// Loads the configuration with the given environment and flags.
    ///
    /// @param overrides by key, such as `raft.heartbeat`
    /// @throws ConfigRefused if a setting is unknown or its value is not allowed
    public static QuorateConfig load(
            Path directory, Map<String, String> environment, Map<String, String> overrides) {

        Settings settings =
                FormationSettings.completed(
                        Settings.load(directory.resolve(FILE), environment, overrides)
                                .onDiskOf(directory.toFile().getTotalSpace()),
                        environment);
        return new QuorateConfig(
                directory,
                links(settings),
                timing(settings),
                raftLimits(settings),
                journal(settings),
                new ApplySettings(
                        settings.count(SettingKey.APPLY_LANES),
                        settings.duration(SettingKey.APPLY_FLUSH_EVERY)),
                limits(settings),
                settings.duration(SettingKey.LIMITS_DRAIN),
                settings.duration(SettingKey.PLACEMENT_REPLACE_AFTER),
                new Doors(
                        settings.text(SettingKey.REDIS_LISTEN),
                        settings.freshness(SettingKey.REDIS_READONLY),
                        settings.text(SettingKey.ADMIN_LISTEN),
                        settings.text(SettingKey.ENGINE_KIND),
                        announced(settings, SettingKey.REDIS_ANNOUNCE),
                        settings.text(SettingKey.REDIS_PLAIN),
                        settings.text(SettingKey.REDIS_REPLICA),
                        new RedisTls(
                                settings.text(SettingKey.REDIS_TLS_CERT),
                                settings.text(SettingKey.REDIS_TLS_KEY),
                                settings.text(SettingKey.REDIS_TLS_CLIENT_CA)),
                        adminTls(settings),
                        slowLog(settings),
                        new TracingSettings(
                                settings.text(SettingKey.TRACING_ENDPOINT),
                                Double.parseDouble(settings.text(SettingKey.TRACING_RATIO))),
                        settings.count(SettingKey.REDIS_MAX_CLIENTS),
                        settings.freshness(SettingKey.REDIS_READS)),
                settings.explain());
    }

    /// The settings `cluster.*`.
    public FormationSettings formation() {
        return FormationSettings.of(this);
    }

    /// The value of a setting, as text.
    public String text(SettingKey setting) {
        return explained.stream()
                .filter(one -> one.setting() == setting)
                .map(Settings.Effective::value)
                .findFirst()
                .orElse(setting.defaultText());
    }

    /// Whether no file, variable or flag sets this.
    public boolean isDefault(SettingKey setting) {
        return explained.stream()
                .allMatch(one -> one.setting() != setting || one.origin().equals(Settings.DEFAULT));
    }

    private static SlowLogSettings slowLog(Settings settings) {
        int length = settings.count(SettingKey.REDIS_SLOWLOG_LENGTH);
        if (length > SlowLogSettings.LENGTH_MAX) {
            throw settings.refuse(
                    SettingKey.REDIS_SLOWLOG_LENGTH,
                    "it must be at most " + SlowLogSettings.LENGTH_MAX);
        }
        return new SlowLogSettings(settings.duration(SettingKey.REDIS_SLOWLOG_THRESHOLD), length);
    }

    private static AdminTls adminTls(Settings settings) {
        AdminTls tls =
                new AdminTls(
                        settings.text(SettingKey.ADMIN_TLS),
                        settings.text(SettingKey.ADMIN_CERTIFICATE),
                        settings.text(SettingKey.ADMIN_KEY),
                        settings.text(SettingKey.ADMIN_CLIENT_CA));
        if (!tls.listen().isEmpty() && (tls.certificate().isEmpty() || tls.key().isEmpty())) {
            throw settings.refuse(
                    SettingKey.ADMIN_TLS, "admin.certificate and admin.key must be set, too");
        }
        return tls;
    }

    private static LinkSettings links(Settings settings) {
        int udpPayloadBytes = udpPayloadBytes(settings);
        if (udpPayloadBytes < 1200 || udpPayloadBytes > 65_000) {
            throw settings.refuse(
                    SettingKey.LINKS_UDP_PAYLOAD, "it must be between 1200 and 65000");
        }
        long bulkBytesPerSecond = settings.bytes(SettingKey.LINKS_BULK_RATE);
        if (bulkBytesPerSecond < BULK_RATE_MIN) {
            throw settings.refuse(SettingKey.LINKS_BULK_RATE, "it must be at least 1MiB");
        }
        String transport = settings.text(SettingKey.LINKS_TRANSPORT);
        return new LinkSettings(
                settings.text(SettingKey.LINKS_LISTEN),
                settings.text(SettingKey.LINKS_SEEDS),
                udpPayloadBytes,
                transport,
                settings.text(SettingKey.LINKS_BULK_PORT).equals("auto")
                        ? 0
                        : settings.count(SettingKey.LINKS_BULK_PORT),
                bulkBytesPerSecond,
                enrol(settings, transport),
                settings.duration(SettingKey.CERTIFICATES_VALIDITY),
                announced(settings, SettingKey.LINKS_ANNOUNCE));
    }

    private static int udpPayloadBytes(Settings settings) {
        if (!settings.text(SettingKey.LINKS_UDP_PAYLOAD).equals("auto")) {
            return settings.count(SettingKey.LINKS_UDP_PAYLOAD);
        }
        return LOOPBACK.matcher(settings.text(SettingKey.LINKS_LISTEN)).matches()
                ? LOOPBACK_PAYLOAD_BYTES
                : UDP_PAYLOAD_BYTES;
    }

    /// The enrolment address: by default the links address, unless the links use TCP themselves.
    private static String enrol(Settings settings, String transport) {
        String listen = settings.text(SettingKey.LINKS_LISTEN);
        String enrol = settings.text(SettingKey.ENROL_LISTEN);
        if (enrol.equals(listen) && transport.equals("tcp") && !listen.isEmpty()) {
            throw settings.refuse(
                    SettingKey.ENROL_LISTEN, "it must differ from links.listen: both use TCP");
        }
        if (enrol.isEmpty() && transport.equals("tcp") && !listen.isEmpty()) {
            throw settings.refuse(
                    SettingKey.ENROL_LISTEN,
                    "it must be set when links.transport is tcp: the links already use the TCP port"
                            + " of links.listen");
        }
        return enrol.isEmpty() ? listen : enrol;
    }

    private static String announced(Settings settings, SettingKey setting) {
        String address = settings.text(setting);
        if (!address.isEmpty() && !AnnouncedAddress.isReachable(address)) {
            throw settings.refuse(setting, "other machines cannot connect to it");
        }
        return address;
    }

    private static RaftConfig.Timing timing(Settings settings) {
        Duration heartbeat = settings.duration(SettingKey.RAFT_HEARTBEAT);
        Duration election = settings.duration(SettingKey.RAFT_ELECTION_TIMEOUT);
        if (heartbeat.multipliedBy(2).compareTo(election) > 0) {
            throw settings.refuse(
                    SettingKey.RAFT_ELECTION_TIMEOUT,
                    "it must be at least twice raft.heartbeat, which is "
                            + settings.text(SettingKey.RAFT_HEARTBEAT));
        }
        return new RaftConfig.Timing(heartbeat, election);
    }

    private static RaftConfig.Limits raftLimits(Settings settings) {
        RaftConfig.Limits defaults = RaftConfig.Limits.DEFAULT;
        int keepEntries = settings.count(SettingKey.RAFT_KEEP_ENTRIES);
        return new RaftConfig.Limits(
                defaults.messageBytes(),
                defaults.inflightMessages(),
                defaults.inflightBytes(),
                defaults.uncommittedBytes(),
                defaults.cacheBytes(),
                defaults.applyBytes(),
                defaults.persistsInFlight(),
                Math.min(defaults.compactEntries(), keepEntries),
                keepEntries);
    }

    private static JournalSettings journal(Settings settings) {
        long segmentBytes = settings.bytes(SettingKey.JOURNAL_SEGMENT);
        if (segmentBytes < 8 << 20 || segmentBytes > 1 << 30 || segmentBytes % 8 != 0) {
            throw settings.refuse(SettingKey.JOURNAL_SEGMENT, "it must be between 8MiB and 1GiB");
        }
        long budgetBytes = settings.bytes(SettingKey.JOURNAL_BUDGET);
        if (budgetBytes < 4 * segmentBytes) {
            throw settings.refuse(
                    SettingKey.JOURNAL_BUDGET, "it must be at least four times journal.segment");
        }
        long quotaBytes = settings.bytes(SettingKey.JOURNAL_QUOTA);
        if (quotaBytes < 4 * segmentBytes) {
            throw settings.refuse(
                    SettingKey.JOURNAL_QUOTA, "it must be at least four times journal.segment");
        }
        return new JournalSettings(
                (int) segmentBytes,
                budgetBytes,
                quotaBytes,
                settings.bytes(SettingKey.SNAPSHOTS_BUDGET));
    }

    private static NodeLimits limits(Settings settings) {
        NodeLimits defaults = NodeLimits.DEFAULT;
        long heapBytes = Runtime.getRuntime().maxMemory();
        return new NodeLimits(
                defaults.journalCredits(),
                defaults.applyCredits(),
                heapBytes / 16,
                settings.count(SettingKey.LIMITS_REQUESTS),
                heapBytes / 4,
                settings.duration(SettingKey.LIMITS_LEADER_WAIT).toNanos(),
                settings.count(SettingKey.LIMITS_REMEMBERED));
    }

    /// Whether a cluster that this node founds is a standby.
    public boolean foundsStandby() {
        return Boolean.parseBoolean(textOf(SettingKey.CLUSTER_STANDBY));
    }

    /// Interval at which the states of replicas are compared; zero for only on request.
    public Duration checkInterval() {
        return interval(SettingKey.CHECK_INTERVAL);
    }

    /// Longest time for which a request waits for others; zero for never.
    public Duration batchWait() {
        return interval(SettingKey.RAFT_BATCH_WAIT);
    }

    /// The time to which shorter deadlines are lengthened; zero for none.
    public Duration minDeadline() {
        return Collections.min(
                List.of(interval(SettingKey.LIMITS_MIN_DEADLINE), Duration.ofMinutes(30)));
    }

    private Duration interval(SettingKey key) {
        String text = textOf(key);
        return text.equals("off") ? Duration.ZERO : SettingType.duration(text);
    }

    /// The settings `queries.*`, limited to what this machine has.
    public record QuerySettings(int threads, int runningMax, long memoryBytes, long spillBytes) {}

    /// The limits of queries over many vShards.
    public QuerySettings queries() {
        Runtime machine = Runtime.getRuntime();
        return new QuerySettings(
                Math.clamp(
                        machine.availableProcessors() / 2,
                        1,
                        Integer.parseInt(textOf(SettingKey.QUERIES_THREADS))),
                Integer.parseInt(textOf(SettingKey.QUERIES_RUNNING)),
                Math.min(
                        machine.maxMemory() / 4,
                        SettingType.bytes(textOf(SettingKey.QUERIES_MEMORY))),
                SettingType.bytes(textOf(SettingKey.QUERIES_SPILL)));
    }

    /// Rate at which the node reads its state for these comparisons.
    public long checkBytesPerSecond() {
        return SettingType.bytes(textOf(SettingKey.CHECK_RATE));
    }

    /// The setting `memory`; empty for `auto`. `quorate start` applies it, whereas an application
    /// sizes its own JVM.
    public OptionalLong memoryBytes() {
        return automaticSize(SettingKey.MEMORY);
    }

    /// The budget of all services; empty if it follows from the heap.
    public OptionalLong serviceBytes() {
        return automaticSize(SettingKey.SERVICES_MEMORY);
    }

    /// The free space that is kept for deleting data, on a file system of this size.
    public long diskReserveBytes(long totalBytes) {
        return automaticSize(SettingKey.DISK_RESERVE)
                .orElse(DiskSpace.automaticReserve(totalBytes, journal.segmentBytes()));
    }

    private OptionalLong automaticSize(SettingKey setting) {
        String text = textOf(setting);
        return text.equals("auto")
                ? OptionalLong.empty()
                : OptionalLong.of(SettingType.bytes(text));
    }

    /// The setting `limits.remembered-bytes`.
    public long rememberedBytes() {
        return SettingType.bytes(textOf(SettingKey.LIMITS_REMEMBERED_BYTES));
    }

    private String textOf(SettingKey key) {
        return explained.stream()
                .filter(one -> one.setting() == key)
                .map(Settings.Effective::value)
                .findFirst()
                .orElse(key.defaultText());
    }
}
