package dev.quorate.internal.node.health;

import dev.quorate.internal.entity.wire.HandlerReport;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.node.query.BuiltInQueries;
import dev.quorate.internal.node.runtime.RefusedShards;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.node.ClusterView;
import dev.quorate.node.Json;
import dev.quorate.node.RejectedException;
import dev.quorate.query.Budget;
import dev.quorate.query.Formats;
import dev.quorate.query.NodeOperation;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Watches one node, answers the other nodes' requests for its report, and gathers theirs.
/// Thread-safe.
public final class HealthMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);
    private static final Duration DEADLINE = Duration.ofSeconds(2);
    private static final Duration AGE_MAX = Duration.ofSeconds(3);

    /// The probe is open to all, so callers share a round of requests; but only a very recent one.
    private static final Duration STOP_AGE_MAX = Duration.ofMillis(200);

    private final ServedCluster cluster;
    private final Scheduler scheduler;
    private final Supplier<NodeSample> samples;
    private final RefusedShards refused;
    private final Supplier<List<String>> failures;
    private final long startedNanos;
    private final Symptoms symptoms = new Symptoms();
    private final Operation operation = new Operation();
    private final AtomicReference<@Nullable Gathering> latest = new AtomicReference<>();
    private final AtomicBoolean isJudging = new AtomicBoolean();
    private boolean hadCause;
    private volatile String whyClientsLeave = "";
    private volatile HostFacts.Source host = () -> HostFacts.NONE;

    private volatile Supplier<@Nullable HandlerReport> handlers = () -> null;

    private record Gathering(long begunNanos, CompletableFuture<ProblemList> list) {}

    /// Creating the codec takes time, which a start should not spend.
    private static final class Format {
        static final Codec<HealthReport> REPORTS = Json.codec(HealthReport.class);
    }

    private final class Operation implements NodeOperation<Long, Bytes> {
        @Override
        public String name() {
            return BuiltInQueries.HEALTH;
        }

        @Override
        public Codec<Long> requests() {
            return Formats.LONG;
        }

        @Override
        public Codec<Bytes> results() {
            return Formats.BYTES;
        }

        @Override
        public Bytes run(Long request, Budget budget) {
            return Format.REPORTS.encode(report(samples.get()));
        }
    }

    /// Creates the monitor of a node whose queries have started.
    ///
    /// @param failures the recent ones of the application's code
    public HealthMonitor(
            ServedCluster cluster,
            Supplier<NodeSample> samples,
            RefusedShards refused,
            Supplier<List<String>> failures) {
        this.failures = failures;
        this.cluster = cluster;
        this.samples = samples;
        this.refused = refused;
        scheduler = cluster.scheduler();
        startedNanos = scheduler.nanos();
    }

    /// Answers other nodes, and samples this one until it stops.
    public void start() {
        Objects.requireNonNull(cluster.queries()).register(operation);
        sampleLater();
    }

    private void sampleLater() {
        scheduler.after(
                SAMPLE_INTERVAL.toNanos(),
                () -> {
                    if (cluster.shards().isOpen()) {
                        sampleLater();
                        sample();
                    }
                });
    }

    private void sample() {
        try {
            NodeSample sample = samples.get();
            boolean isSuspect =
                    !Probes.leaderless(cluster.view(), observe(sample, host.jobs())).isEmpty()
                            || Probes.diskHangs(sample.replicas())
                            || cluster.view().groupOfVShard().isEmpty();
            if (!isSuspect || !sample.whyYields().isEmpty()) {
                judged(sample.whyYields());
            } else if (isJudging.compareAndSet(false, true)) {
                scheduler.spawn(this::judge);
            }
        } catch (RuntimeException failure) {
            LOG.warn("State of {} was not sampled", cluster.view().self(), failure);
        }
    }

    /// Blocks while it asks the other nodes. It reads no file, because the disk may hang.
    private void judge() {
        try {
            List<HealthReport> reports = askOthers();
            reports.addFirst(report(samples.get(), HostFacts.NONE, host.jobs(), List.of()));
            judged(Probes.whyClientsLeave(cluster.view(), reports));
        } finally {
            isJudging.set(false);
        }
    }

    /// A cause counts from its second sample on: others may learn of a new leader a moment earlier.
    private synchronized void judged(String cause) {
        whyClientsLeave = hadCause ? cause : "";
        hadCause = !cause.isEmpty();
    }

    /// See [ServedCluster#whyClientsLeave].
    public String whyClientsLeave() {
        return whyClientsLeave;
    }

    /// Sets the source of the troubles of entities' handlers.
    public void handlers(Supplier<@Nullable HandlerReport> source) {
        handlers = source;
    }

    /// Sets the source of what only the program around the node has.
    public void host(HostFacts.Source source) {
        host = source;
        // otherwise the first report could miss its deadline on a busy machine
        scheduler.after(SAMPLE_INTERVAL.toNanos(), () -> Objects.requireNonNull(Format.REPORTS));
    }

    private synchronized List<Symptoms.Lasting> observe(NodeSample sample, HostFacts.Jobs jobs) {
        return symptoms.update(scheduler.nanos(), sample, cluster.view(), jobs);
    }

    private HealthReport report(NodeSample sample) {
        HostFacts facts = host.facts();
        return report(sample, facts, facts.jobs(), host.troubles());
    }

    private HealthReport report(
            NodeSample sample, HostFacts facts, HostFacts.Jobs jobs, List<String> ofHost) {
        ClusterView view = cluster.view();
        long now = scheduler.nanos();
        return new HealthReport(
                view.self().value(),
                sample.state(),
                Duration.ofNanos(now - startedNanos).toSeconds(),
                Stream.concat(sample.troubles().stream(), ofHost.stream()).toList(),
                sample.replicas(),
                observe(sample, jobs),
                refused.lasting(now).stream()
                        .map(one ->
                                new HealthReport.Refusal(
                                        one.vshard().value(),
                                        (now - one.firstNanos()) / 1_000_000,
                                        one.cause()))
                        .toList(),
                StuckTransactions.waits(sample.locks(), view.groupOfVShard()),
                facts.with(sample.certificates()),
                failures.get(),
                sample.relays(),
                sample.conflicts(),
                handlers.get());
    }

    /// The problems of the cluster, at most three seconds old. Blocks for two seconds if a linked
    /// node does not answer.
    public ProblemList problems() {
        return problems(AGE_MAX);
    }

    /// The problems of the cluster, with another maximum age. Concurrent callers share one round of
    /// requests.
    public ProblemList problems(Duration ageMax) {
        Gathering own = new Gathering(scheduler.nanos(), new CompletableFuture<>());
        Gathering used =
                Objects.requireNonNull(
                        latest.updateAndGet(last ->
                                last != null
                                                && own.begunNanos() - last.begunNanos()
                                                        < ageMax.toNanos()
                                        ? last
                                        : own));
        if (used.equals(own)) {
            try {
                own.list().complete(gather());
            } catch (RuntimeException | Error failure) {
                own.list().completeExceptionally(failure);
                throw failure;
            }
        }
        return scheduler.join(used.list());
    }

    /// The peers that this node reaches only through another node.
    public List<HealthReport.RelayedPeer> relays() {
        return samples.get().relays();
    }

    /// Why this process should be restarted; empty if it should not. Does not block.
    public String whyHung() {
        NodeSample sample = samples.get();
        return sample.whyHung().isEmpty() ? Probes.whyHung(sample.replicas()) : sample.whyHung();
    }

    /// Which voters on this node have not caught up since its start; empty for none. Does not
    /// block.
    public String whyCatchingUp() {
        return Probes.whyCatchingUp(cluster.view(), samples.get().replicas());
    }

    /// Why clients should use other nodes although this one runs; empty if they need not. Asks the
    /// other nodes, as [#problems()] does, only while a group has been without a leader for
    /// seconds.
    public String whyNotReady() {
        NodeSample sample = samples.get();
        if (!sample.whyYields().isEmpty()) {
            return sample.whyYields();
        }
        String tooOld = Upgrade.whyNotServed(sample.metadata()); // O1
        if (!tooOld.isEmpty()) {
            return tooOld;
        }
        HandlerReport program = handlers.get();
        if (program != null && !program.whyUnfit().isEmpty()) {
            return program.whyUnfit();
        }
        // or a rollout would stop the last replica that can search
        if (program != null && program.tables().isOutdated()) {
            return "it compares its indexes with its entities, and cannot serve searches until"
                    + " then";
        }
        String hung = Probes.whyHung(sample.replicas());
        String own =
                hung.isEmpty() ? Probes.whyCatchingUp(cluster.view(), sample.replicas()) : hung;
        if (!own.isEmpty()) {
            return own;
        }
        List<GroupId> leaderless = Probes.leaderless(cluster.view(), observe(sample, host.jobs()));
        return leaderless.isEmpty() ? "" : Probes.whyCutOff(leaderless, problems().reports());
    }

    /// Whether this node can stop now. Asks the other nodes, and blocks for two seconds if a linked
    /// one does not answer.
    public StopVerdict safeToStop() {
        MetadataView metadata = samples.get().metadata();
        return Probes.safeToStop(cluster.view().self(), metadata, problems(STOP_AGE_MAX).reports());
    }

    private ProblemList gather() {
        List<HealthReport> reports = askOthers();
        NodeSample sample = samples.get();
        reports.addFirst(report(sample));
        Instant now = Instant.ofEpochMilli(scheduler.wallMicros() / 1_000);
        return new ProblemList(
                ProblemRules.of(sample.metadata(), reports, now),
                Math.max(reports.size(), sample.metadata().topology().nodes().size()),
                reports);
    }

    private List<HealthReport> askOthers() {
        NodeSample before = samples.get();
        NodeId self = cluster.view().self();
        List<NodeId> nodes =
                before.metadata().topology().nodes().stream()
                        .map(NodeInfo::id)
                        .filter(node -> !node.equals(self) && !before.unreachable().contains(node))
                        .toList();
        List<HealthReport> reports = new ArrayList<>();
        if (nodes.isEmpty()) {
            return reports;
        }
        try {
            Objects.requireNonNull(cluster.queries())
                    .within(DEADLINE)
                    .callEach(nodes, operation, 0L)
                    .forEach((node, bytes) -> {
                        try {
                            reports.add(Format.REPORTS.decode(bytes));
                        } catch (RuntimeException unreadable) {
                            LOG.warn("Health report of {} cannot be read", node, unreadable);
                        }
                    });
        } catch (RejectedException _) {
            // this node stops; the list shows that the others have not answered
        }
        return reports;
    }
}
