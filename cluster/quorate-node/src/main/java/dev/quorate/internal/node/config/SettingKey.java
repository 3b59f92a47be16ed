package dev.quorate.internal.node.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// All settings: key in `quorate.toml`, type, default and description.
public enum SettingKey {
    CLUSTER_NAME(
            "cluster.name",
            SettingType.NAME,
            "",
            "name of the cluster that a node with an empty directory founds or joins; needs"
                    + " cluster.secret-file and cluster.founders"),
    CLUSTER_SECRET_FILE(
            "cluster.secret-file",
            SettingType.FILE,
            "",
            "file with the secret that admits nodes, from quorate secret; read at each use. Any of"
                    + " up to four secrets is accepted, and an empty file admits no node"),
    CLUSTER_FOUNDERS(
            "cluster.founders",
            SettingType.HOSTS,
            "",
            "announced links addresses of 1, 2, 3 or 5 founders, in the same order on all nodes"),
    CLUSTER_ID(
            "cluster.id",
            SettingType.CLUSTER_ID,
            "",
            "id of the existing cluster: the node joins no other one, and takes part in no"
                    + " founding"),
    CLUSTER_GROUPS(
            "cluster.groups",
            SettingType.COUNT,
            "16",
            "number of groups with which the first of cluster.founders founds the cluster; if it is"
                    + " not set, a cluster of entities begins with all vShards in one of them"),
    CLUSTER_STANDBY(
            "cluster.standby",
            SettingType.BOOLEAN,
            "false",
            "founds the cluster as a standby, which serves no client before its promotion; set it"
                    + " on all founders. It has no effect after the founding"),
    CLUSTER_REPLACE_AFTER(
            "cluster.replace-after",
            SettingType.DURATION,
            "30s",
            "how long a member must be silent before an empty node with its address replaces it"),
    CLUSTER_ROLE(
            "cluster.role",
            SettingType.ROLE,
            "voter",
            "observer for a node that never votes, stores no group's data and never gets the CA's"
                    + " key; fixed when the node joins"),
    LINKS_LISTEN(
            "links.listen",
            SettingType.ADDRESS,
            "",
            "listen address for peers (UDP, or TCP if links.transport is tcp)"),
    LINKS_ANNOUNCE(
            "links.announce",
            SettingType.ADDRESS,
            "",
            "address that peers connect to, if it differs from links.listen: in containers and"
                    + " behind NAT"),
    LINKS_MOVED_FROM(
            "links.moved-from",
            SettingType.NAME,
            "",
            "former address of a node whose directory was taken to another machine, or any:"
                    + " confirms that no other copy of the directory will run"),
    LINKS_SEEDS(
            "links.seeds",
            SettingType.ADDRESSES,
            "",
            "addresses of cluster nodes, in any order: tried for peers that do not respond at their"
                    + " last address, for example after all nodes have moved"),
    LINKS_UDP_PAYLOAD(
            "links.udp-payload",
            SettingType.AUTOMATIC_COUNT,
            "auto",
            "largest UDP payload sent, in bytes; auto for 1200, which every path carries, or 16000"
                + " if links.listen is a loopback address. Larger packets, such as 1450, or 8900"
                + " for jumbo frames, are used only on paths where probes of that size arrive"),
    LINKS_TRANSPORT(
            "links.transport",
            SettingType.TRANSPORT,
            "quic",
            "transport protocol of the links; tcp if the network blocks UDP. The same on all"
                    + " nodes"),
    LINKS_BULK_PORT(
            "links.bulk-port",
            SettingType.PORT,
            "auto",
            "port from which peers fetch snapshots, on the host of links.listen; auto for its port"
                    + " plus 10000, or any free port on a loopback address; 0 for any free port"),
    LINKS_BULK_RATE(
            "links.bulk-rate",
            SettingType.SIZE,
            "64MiB",
            "maximum rate at which this node sends snapshots, in bytes per second"),
    ENROL_LISTEN(
            "enrol.listen",
            SettingType.ADDRESS,
            "",
            "listen address for certificate requests of nodes (TCP); links.listen if empty"),
    CERTIFICATES_VALIDITY(
            "certificates.validity",
            SettingType.DURATION,
            "720h",
            "validity of the certificates that this node issues"),
    RAFT_HEARTBEAT("raft.heartbeat", SettingType.DURATION, "100ms", "leader heartbeat interval"),
    RAFT_ELECTION_TIMEOUT(
            "raft.election-timeout",
            SettingType.DURATION,
            "400ms",
            "shortest time without a leader before an election; at least twice the heartbeat"),
    RAFT_BATCH_WAIT(
            "raft.batch-wait",
            SettingType.INTERVAL,
            "4ms",
            "longest time for which a request on a busy node waits for others, to share fsyncs and"
                    + " packets with them; three times that for writes among more reads"),
    RAFT_KEEP_ENTRIES(
            "raft.keep-entries",
            SettingType.COUNT,
            "100000",
            "log entries kept for a follower that does not respond; if it needs older ones, it gets"
                + " a snapshot. A compact cluster's group keeps as many as all groups together"),
    JOURNAL_SEGMENT(
            "journal.segment",
            SettingType.SIZE,
            "64MiB",
            "size of a journal segment; 16MiB on a disk below 512 MiB"),
    JOURNAL_BUDGET(
            "journal.budget",
            SettingType.SIZE,
            "4GiB",
            "journal size above which old segments are rewritten and freed"),
    JOURNAL_QUOTA(
            "journal.quota",
            SettingType.SIZE,
            "1048576GiB",
            "maximum size of the journal's files, even if the disk has more free space"),
    DISK_RESERVE(
            "disk.reserve",
            SettingType.AUTOMATIC_SIZE,
            "auto",
            "free disk space below which writes that add data are refused, so that data can still"
                    + " be deleted; auto for 2GiB, or up to 40 % of a small disk"),
    SNAPSHOTS_BUDGET(
            "snapshots.budget",
            SettingType.SIZE,
            "64GiB",
            "maximum size of all snapshots on disk, both taken and being fetched"),
    APPLY_LANES("apply.lanes", SettingType.COUNT, "2", "threads that run state machines"),
    APPLY_FLUSH_EVERY(
            "apply.flush-every",
            SettingType.DURATION,
            "10s",
            "interval at which applied commands are made durable"),
    CHECK_INTERVAL(
            "check.interval",
            SettingType.INTERVAL,
            "24h",
            "interval at which the states of each group's replicas are compared; off for only on"
                    + " request"),
    CHECK_RATE(
            "check.rate",
            SettingType.SIZE,
            "8MiB",
            "maximum rate at which this node reads its state for comparisons, in bytes per second"),
    LIMITS_REQUESTS(
            "limits.requests",
            SettingType.COUNT,
            "100000",
            "maximum number of client requests in progress"),
    LIMITS_MIN_DEADLINE(
            "limits.min-deadline",
            SettingType.INTERVAL,
            "off",
            "for a debugger: lengthens all shorter deadlines of this node's entities, transactions,"
                    + " services, queries, timers, messages and tasks; at most 30m counts"),
    LIMITS_LEADER_WAIT(
            "limits.leader-wait",
            SettingType.DURATION,
            "500ms",
            "how long a request waits while its group has no leader"),
    PLACEMENT_REPLACE_AFTER(
            "placement.replace-after",
            SettingType.DURATION,
            "5m",
            "how long a node may be silent before its replicas are replaced; the same on all"
                    + " nodes"),
    LIMITS_DRAIN(
            "limits.drain",
            SettingType.DURATION,
            "3s",
            "how long a stopping node may take to hand over its leadership"),
    LIMITS_REMEMBERED(
            "limits.remembered",
            SettingType.COUNT,
            "100000",
            "maximum number of session write results that a group keeps, without those of"
                    + " writeOnce"),
    LIMITS_REMEMBERED_BYTES(
            "limits.remembered-bytes",
            SettingType.SIZE,
            "512MiB",
            "memory of this node for the results of writeOnce, at most a third of the heap; other"
                    + " session writes get a quarter as much"),
    QUERIES_THREADS(
            "queries.threads",
            SettingType.COUNT,
            "64",
            "maximum number of threads that run queries at a time; at most half of the processors"),
    QUERIES_RUNNING(
            "queries.running",
            SettingType.COUNT,
            "256",
            "maximum number of queries that this node coordinates, and of those that it works for"),
    SERVICES_MEMORY(
            "services.memory",
            SettingType.AUTOMATIC_SIZE,
            "auto",
            "heap for the states of an application's services, beyond which the largest refuse to"
                    + " grow; auto for most of the heap"),
    QUERIES_MEMORY(
            "queries.memory",
            SettingType.SIZE,
            "64GiB",
            "memory of all queries, at most a quarter of the heap; one query may use half of it"),
    QUERIES_SPILL(
            "queries.spill",
            SettingType.SIZE,
            "4GiB",
            "maximum size of the files for rows of queries that do not fit in memory"),
    REDIS_LISTEN("redis.listen", SettingType.ADDRESS, "", "listen address for Redis clients (TCP)"),
    REDIS_ANNOUNCE(
            "redis.announce",
            SettingType.ADDRESS,
            "",
            "address announced to Redis clients; if empty, redis.listen, or an address of this"
                    + " machine if that is a wildcard"),
    REDIS_PLAIN(
            "redis.plain",
            SettingType.ADDRESS,
            "",
            "listen address for Redis clients that do not support Redis Cluster (TCP): this node"
                    + " forwards their commands"),
    REDIS_SENTINEL_NAME(
            "redis.sentinel-name",
            SettingType.NAME,
            "",
            "name of the master for Sentinel clients on redis.plain, equal on all nodes; if empty,"
                    + " mymaster"),
    REDIS_REPLICA(
            "redis.replica",
            SettingType.ADDRESS,
            "",
            "listen address on which Redis Cluster clients read from this node's replicas (TCP);"
                    + " they see it as another node, which is a replica"),
    REDIS_ORDER(
            "redis.order",
            SettingType.ORDER,
            "connection",
            "order of pipelined commands on redis.plain: that of the connection, as in Redis, or"
                    + " only within each vShard, which is faster"),
    REDIS_PASSWORD_FILE(
            "redis.password-file",
            SettingType.FILE,
            "",
            "file with the password of the Redis user default, until ACL SETUSER replaces it"),
    REDIS_PROTECTED_MODE(
            "redis.protected-mode",
            SettingType.BOOLEAN,
            "true",
            "whether clients of other hosts are refused while the Redis user default needs no"
                    + " password; false gives all rights to every host that reaches a port"),
    REDIS_READS(
            "redis.reads",
            SettingType.CONSISTENCY,
            "linearizable",
            "how a leader makes sure that it still leads before it replies to a Redis client: it"
                + " asks other nodes, or trusts its lease, which is faster but depends on clocks"),
    REDIS_READONLY(
            "redis.readonly",
            SettingType.FRESHNESS,
            "10s",
            "consistency of replica reads for a client that has sent READONLY: a read level or the"
                    + " maximum age"),
    REDIS_TLS_CERT(
            "redis.tls-cert",
            SettingType.FILE,
            "",
            "certificate chain for Redis clients (PEM); if set, they must use TLS"),
    REDIS_TLS_KEY(
            "redis.tls-key",
            SettingType.FILE,
            "",
            "private key of that certificate (PEM, PKCS #8)"),
    REDIS_TLS_CLIENT_CA(
            "redis.tls-client-ca",
            SettingType.FILE,
            "",
            "issuers of certificates that Redis clients must have (PEM); if empty, they need none"),
    REDIS_UNCONFIRMED_USERS(
            "redis.unconfirmed-users",
            SettingType.ADMISSION,
            "refuse",
            "while group 0 cannot confirm users and passwords: refuse clients, or admit them as the"
                    + " last-known users, which may be revoked"),
    REDIS_MAX_CLIENTS(
            "redis.max-clients",
            SettingType.COUNT,
            "10000",
            "maximum number of connected Redis clients; each needs a file descriptor"),
    REDIS_SLOWLOG_THRESHOLD(
            "redis.slowlog-threshold",
            SettingType.DURATION,
            "100ms",
            "duration from which a command of a client, or a handler, is in the slow log"),
    REDIS_SLOWLOG_LENGTH(
            "redis.slowlog-length",
            SettingType.COUNT,
            "128",
            "number of slow commands, and of slow handlers, that a node keeps, at most 10000"),
    ADMIN_LISTEN(
            "admin.listen",
            SettingType.ADDRESS,
            "",
            "listen address of the admin interface (HTTP); from other hosts, only health checks and"
                    + " metrics work without the token in admin.token"),
    ADMIN_TRUST_LOCAL(
            "admin.trust-local",
            SettingType.BOOLEAN,
            "true",
            "whether processes on this machine may read and transfer leadership on admin.listen"
                    + " without a credential; set false behind a local proxy or tunnel"),
    ADMIN_TLS(
            "admin.tls",
            SettingType.ADDRESS,
            "",
            "listen address of the admin interface with TLS, beside admin.listen or alone; needs"
                    + " admin.certificate and admin.key"),
    ADMIN_CERTIFICATE(
            "admin.certificate",
            SettingType.FILE,
            "",
            "certificate of admin.tls with its chain (PEM)"),
    ADMIN_KEY("admin.key", SettingType.FILE, "", "private key of admin.tls (PEM, PKCS 8)"),
    ADMIN_CLIENT_CA(
            "admin.client-ca",
            SettingType.FILE,
            "",
            "CAs whose client certificates admin.tls accepts (PEM); empty for none"),
    TRACING_ENDPOINT(
            "tracing.endpoint",
            SettingType.URL,
            "",
            "OpenTelemetry collector that gets traces of commands (OTLP over HTTP); empty for no"
                    + " traces"),
    TRACING_RATIO(
            "tracing.ratio",
            SettingType.RATIO,
            "0.001",
            "share of the commands of Redis clients that are traced"),
    TRACING_HEADERS_FILE(
            "tracing.headers-file",
            SettingType.FILE,
            "",
            "file with HTTP headers for the collector, such as Authorization: one on each line"),
    ENGINE_KIND(
            "engine.kind", SettingType.ENGINE, "rocksdb", "storage engine of the key-value data"),
    MEMORY(
            "memory",
            SettingType.AUTOMATIC_SIZE,
            "auto",
            "memory of the node's process, which sizes the heap, caches and memtables; auto for"
                + " half of the machine or container, but at least 2GiB or three quarters of it,"
                + " whichever is less");

    private final String key;
    private final SettingType type;
    private final String defaultText;
    private final String description;

    SettingKey(String key, SettingType type, String defaultText, String description) {
        this.key = key;
        this.type = type;
        this.defaultText = defaultText;
        this.description = description;
    }

    /// The key in the file: `section.name`, or only a name for a setting before all sections.
    public String key() {
        return key;
    }

    /// The section of the file; the key itself for a setting before all sections.
    public String section() {
        return key.split("\\.", 2)[0];
    }

    /// The name of the environment variable that overrides the file.
    public String variable() {
        return "QUORATE_" + key.replace('.', '_').replace('-', '_').toUpperCase(Locale.ROOT);
    }

    /// The default value.
    public String defaultText() {
        return defaultText;
    }

    /// What the setting does.
    public String description() {
        return description;
    }

    /// A description of the allowed values.
    public String allowed() {
        return type.allowed();
    }

    public SettingType type() {
        return type;
    }

    /// The setting with this key, or null.
    static @Nullable SettingKey of(String key) {
        for (SettingKey setting : values()) {
            if (setting.key.equals(key)) {
                return setting;
            }
        }
        return null;
    }

    /// The text in `known` with the smallest edit distance (insert, delete, replace) to `wrong`.
    static String nearest(String wrong, List<String> known) {
        String best = known.getFirst();
        int bestEdits = Integer.MAX_VALUE;
        for (String candidate : known) {
            int edits = edits(wrong, candidate);
            if (edits < bestEdits) {
                best = candidate;
                bestEdits = edits;
            }
        }
        return best;
    }

    /// All keys, in declaration order.
    static List<String> keys() {
        List<String> keys = new ArrayList<>();
        for (SettingKey setting : values()) {
            keys.add(setting.key);
        }
        return keys;
    }

    static int edits(String from, String to) {
        int[] previous = new int[to.length() + 1];
        for (int j = 0; j <= to.length(); j++) {
            previous[j] = j;
        }
        for (int i = 1; i <= from.length(); i++) {
            int[] current = new int[to.length() + 1];
            current[0] = i;
            for (int j = 1; j <= to.length(); j++) {
                int replaced = previous[j - 1] + (from.charAt(i - 1) == to.charAt(j - 1) ? 0 : 1);
                current[j] = Math.min(replaced, Math.min(previous[j], current[j - 1]) + 1);
            }
            previous = current;
        }
        return previous[to.length()];
    }
}
