package dev.quorate.app;

import dev.quorate.app.tracing.SpanCounts;
import dev.quorate.app.tracing.TraceExporter;
import dev.quorate.internal.admin.ClientListener;
import dev.quorate.internal.admin.http.SlowLogDocument.SlowCommand;
import dev.quorate.internal.admin.metrics.Metric;
import dev.quorate.internal.admin.metrics.Metric.Kind;
import dev.quorate.internal.admin.metrics.Metric.Sample;
import dev.quorate.internal.kv.KvServer;
import dev.quorate.internal.listener.client.KvCounters;
import dev.quorate.internal.listener.client.SlowLog;
import dev.quorate.internal.node.health.HostFacts;
import dev.quorate.internal.rows.engine.WriteStalls;
import dev.quorate.node.WriteTimes;
import dev.quorate.recovery.GroupFinding.State;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the admin interface shows of the Redis listener and its store.
///
/// @param listener null on a node without one
/// @param traces null on a node that exports none
/// @param guards null if they are not known
/// @param properties reads a numeric property of the engine
record RedisReports(
        @Nullable RedisListener listener,
        @Nullable TraceExporter traces,
        @Nullable ListenerSecurity guards,
        Function<String, OptionalLong> properties,
        NodeMemory memory)
        implements ClientListener {
    private Optional<KvServer> server() {
        return Optional.ofNullable(listener == null ? null : listener.server());
    }

    @Override
    public State state() {
        if (listener == null) {
            return State.NONE;
        }
        return server().isEmpty() ? State.STARTING : State.OPEN;
    }

    @Override
    public String address() {
        return server().map(open -> RedisListener.text(open.address())).orElse("");
    }

    @Override
    public Map<String, Long> counters() {
        Map<String, Long> named = new TreeMap<>();
        KvServer redis = server().orElse(null);
        if (redis != null) {
            KvCounters kv = redis.counters();
            named.put("redis_connections", kv.connections());
            named.put("redis_connections_refused", kv.connectionsRefused());
            named.put("redis_commands", kv.commands());
            named.put("redis_writes", kv.writes());
            named.put("redis_reads", kv.reads());
            named.put("redis_errors", kv.errors());
            named.put("redis_moved", kv.moved());
            named.put("redis_unknown", kv.unknown());
        }
        return named;
    }

    @Override
    public List<SlowCommand> slowCommands() {
        return server().stream()
                .flatMap(open -> open.slowLog().entries().stream())
                .map(RedisReports::command)
                .toList();
    }

    private static SlowCommand command(SlowLog.Entry entry) {
        WriteTimes times = entry.times();
        GroupId group = entry.group();
        return new SlowCommand(
                entry.id(),
                entry.at().truncatedTo(ChronoUnit.MILLIS).toString(),
                micros(entry.took()),
                times == null ? null : Long.valueOf(micros(entry.waited())),
                times == null ? null : Long.valueOf(times.logNanos() / 1_000),
                times == null ? null : Long.valueOf(times.applyNanos() / 1_000),
                group == null ? null : Long.valueOf(group.value()),
                entry.client(),
                entry.name(),
                entry.arguments().stream().map(Bytes::toUtf8).toList());
    }

    private static long micros(Duration time) {
        return time.toNanos() / 1_000;
    }

    @Override
    public List<HostFacts.Expiry> certificates() {
        return guards == null ? List.of() : guards.certificates();
    }

    @Override
    public List<String> troubles() {
        return guards == null ? List.of() : guards.unusableFiles();
    }

    @Override
    public List<HostFacts.Guard> security() {
        return guards == null ? List.of() : guards.guards();
    }

    @Override
    public long stalledMillis() {
        return properties.apply(WriteStalls.SERIES_MILLIS).orElse(0);
    }

    @Override
    public List<Metric> metrics() {
        return Stream.of(ofListener(), EngineMetrics.of(properties), List.of(memory.metric()))
                .flatMap(List::stream)
                .toList();
    }

    private List<Metric> ofListener() {
        return List.of(
                redis(
                        "quorate_redis_connections",
                        Kind.GAUGE,
                        "Connected Redis clients.",
                        KvCounters::connections),
                redis(
                        "quorate_redis_connections_accepted_total",
                        Kind.COUNTER,
                        "Connections of Redis clients.",
                        KvCounters::connectionsAccepted),
                redis(
                        "quorate_redis_connections_refused_total",
                        Kind.COUNTER,
                        "Connections refused because there were too many.",
                        KvCounters::connectionsRefused),
                redis(
                        "quorate_redis_commands_total",
                        Kind.COUNTER,
                        "Commands received, valid or not.",
                        KvCounters::commands),
                redis(
                        "quorate_redis_writes_total",
                        Kind.COUNTER,
                        "Commands that were replicated.",
                        KvCounters::writes),
                redis(
                        "quorate_redis_reads_total",
                        Kind.COUNTER,
                        "Commands that read data.",
                        KvCounters::reads),
                redis(
                        "quorate_redis_errors_total",
                        Kind.COUNTER,
                        "Commands that returned an error other than MOVED.",
                        KvCounters::errors),
                redis(
                        "quorate_redis_moved_total",
                        Kind.COUNTER,
                        "Commands that returned MOVED, because another node leads the slot.",
                        KvCounters::moved),
                redis(
                        "quorate_redis_unknown_total",
                        Kind.COUNTER,
                        "Writes that returned UNKNOWN: they may or may not take effect.",
                        KvCounters::unknown),
                redis(
                        "quorate_redis_received_bytes_total",
                        Kind.COUNTER,
                        "Bytes received from Redis clients.",
                        KvCounters::bytesIn),
                redis(
                        "quorate_redis_sent_bytes_total",
                        Kind.COUNTER,
                        "Bytes sent to Redis clients.",
                        KvCounters::bytesOut),
                redis(
                        "quorate_redis_memory_bytes",
                        Kind.GAUGE,
                        "Memory reserved for requests and replies of Redis clients.",
                        KvCounters::heldBytes),
                spanMetric());
    }

    private Metric spanMetric() {
        return new Metric(
                "quorate_trace_spans_total",
                Kind.COUNTER,
                List.of("result"),
                "Spans of traced commands: exported to the collector, or dropped"
                        + " because it was slow or did not accept them.",
                _ -> spans());
    }

    private Metric redis(String name, Kind kind, String help, ToDoubleFunction<KvCounters> value) {
        return new Metric(
                name,
                kind,
                List.of(),
                help,
                _ ->
                        server()
                                .map(open -> Sample.of(value.applyAsDouble(open.counters())))
                                .stream()
                                .toList());
    }

    private List<Sample> spans() {
        if (traces == null) {
            return List.of();
        }
        SpanCounts spans = traces.counts();
        return List.of(
                Sample.of(spans.exported(), "exported"), Sample.of(spans.dropped(), "dropped"));
    }
}
