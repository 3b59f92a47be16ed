package dev.quorate.internal.node.call;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.DiskAlerts;
import dev.quorate.internal.metadata.HostedServices;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.metadata.ServiceVersions;
import dev.quorate.internal.metadata.Upgrade;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.service.ServiceHost;
import dev.quorate.internal.types.Backoff;
import dev.quorate.internal.types.ClusterFeature;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.node.RejectedException;
import dev.quorate.node.directory.StartRefused;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Announces this node's services and their versions, and holds a request back until all nodes have
/// what it needs. [ServiceVersions] decides. Thread-safe.
///
/// For entities it also checks the program against the stored schemas, before the node registers
/// its start or runs a handler.
public final class RolloutGate implements ClientNode.Versions {
    private static final Logger LOG = LoggerFactory.getLogger(RolloutGate.class);
    private static final long POLL_NANOS = 20_000_000;
    private static final long REFUSED_PAUSE_NANOS = 5_000_000_000L;
    private static final Duration PROPOSAL = Duration.ofSeconds(2);

    /// Interval at which a node with entities looks for first uses and activations by other nodes.
    private static final long SHAPES_POLL_NANOS = 1_000_000_000;

    /// After this time without group 0, handlers run although the program is not checked yet.
    private static final long UNCHECKED_NANOS = 10_000_000_000L;

    /// After this time, the program is checked without the replicas that have not opened.
    private static final long SAMPLES_NANOS = 5_000_000_000L;

    private static final long FIRST_WRITE_NANOS = 1_000_000_000;

    /// Refusals in a row after which the registry is taken to be full. Single ones are caused by an
    /// outdated view.
    private static final int REFUSALS_MAX = 5;

    private final GroupZero zero;
    private final NodeBoot self;
    private final Scheduler scheduler;
    private final MinDeadline minDeadline;
    private final CallObserver observer;
    private final TreeMap<String, Integer> hosted;
    private final boolean hostsServices;

    /// What is hosted, for messages.
    private final String noun;

    private final Map<Need, ArrayDeque<Held>> held = new LinkedHashMap<>();

    // versions whose first use is not recorded yet, by service
    private final Map<String, Integer> wanted = new TreeMap<>();
    private final AtomicBoolean isTroubleLogged = new AtomicBoolean();
    private boolean isPolling;
    private boolean isProposing;
    private final Backoff backoff = new Backoff(4 * POLL_NANOS, REFUSED_PAUSE_NANOS);
    private long pauseNanos = POLL_NANOS;
    private long proposeAtNanos;
    private int refusals;
    private final @Nullable ProgramSchemas shapes;
    private final @Nullable EntityHost entities;

    /// The fields that this program retires, and that its writes still keep (rule V6).
    private volatile List<ProgramRecord.Step> retiring = List.of();

    private final Set<String> writtenWhileRetiring = ConcurrentHashMap.newKeySet();
    private final Map<String, Long> firstWrites = new ConcurrentHashMap<>();
    private final long startedNanos;
    // null until the program is checked; empty if it may run
    private volatile @Nullable String shapeRefusal;
    private volatile boolean isCheckingTasks;
    private volatile boolean isHolding;
    private volatile boolean closed;

    /// What a request needs.
    ///
    /// @param isWrite whether it enters a log, which a node without the service could not apply
    public record Need(String service, int version, boolean isWrite) {}

    /// @param send gets the time that is left; returns what must run after the lock is released
    private record Held(
            long untilNanos,
            CompletableFuture<?> result,
            Function<Duration, Runnable> send,
            Runnable reject) {}

    public RolloutGate(
            GroupZero zero,
            NodeBoot self,
            StateMachineFactory factory,
            Scheduler scheduler,
            MinDeadline minDeadline,
            CallObserver observer) {
        this.observer = observer;
        this.minDeadline = minDeadline;
        this.zero = zero;
        this.self = self;
        this.scheduler = scheduler;
        hosted = new TreeMap<>(factory.versions());
        hostsServices = factory instanceof ServiceHost || !hosted.isEmpty();
        noun = factory instanceof EntityHost ? "entity " : "service ";
        proposeAtNanos = scheduler.nanos();
        startedNanos = proposeAtNanos;
        entities = factory instanceof EntityHost host ? host : null;
        shapes = entities == null ? null : new ProgramSchemas(entities);
        shapeRefusal = shapes == null ? "" : null;
        if (factory instanceof EntityHost host) {
            host.runIn(new Context());
        }
    }

    /// The node, as its handlers see it.
    private final class Context implements HandlerContext {
        @Override
        public boolean isActive(String type, int version) {
            return admits(new Need(type, version, /* isWrite= */ true));
        }

        @Override
        public void register(Tasks tasks, Runnable registration) {
            check(tasks, registration);
        }

        @Override
        public boolean isAccepted() {
            return !isCheckingTasks && "".equals(shapeRefusal);
        }

        @Override
        public boolean keepsRetiredFields(String type) {
            boolean isRetiring =
                    !retiring.isEmpty()
                            && retiring.stream().anyMatch(step -> step.type().equals(type));
            if (isRetiring) {
                writtenWhileRetiring.add(type);
            }
            return isRetiring || shapeRefusal == null;
        }

        @Override
        public MinDeadline minDeadline() {
            return minDeadline;
        }

        @Override
        public CallObserver observer() {
            return observer;
        }

        @Override
        public boolean has(ClusterFeature feature) {
            return feature.isIn(zero.view().version());
        }

        @Override
        public boolean isDiskLow() {
            return new DiskAlerts(zero.view()).of(self.node()) != null;
        }

        @Override
        public long randomId() {
            return scheduler.randomId();
        }

        @Override
        public String whySuspended() {
            String refusal = shapeRefusal;
            if (refusal != null) {
                return refusal;
            }
            return scheduler.nanos() - startedNanos < UNCHECKED_NANOS
                    ? "its node has not compared its program with the stored one yet"
                    : "";
        }

        @Override
        public @Nullable String growthRefusal(VShardId vshard) {
            return zero.growthRefusal(vshard);
        }
    }

    /// Before the program's check, that check includes the tasks.
    private synchronized void check(Tasks tasks, Runnable registration) {
        isCheckingTasks = true;
        try {
            registration.run();
            Objects.requireNonNull(shapes).register(tasks);
            if ("".equals(shapeRefusal)) {
                shapeRefusal = shapes.refusalOfTasks(zero.view());
            }
        } finally {
            isCheckingTasks = false;
        }
        if (!refusal().isEmpty()) {
            throw new StartRefused(refusal());
        }
        pollSoon();
    }

    public void start() {
        if (hostsServices || shapes != null) {
            pollSoon();
        }
        if (shapes != null) {
            pollShapesLater();
        }
    }

    private void pollShapesLater() {
        scheduler.after(
                SHAPES_POLL_NANOS,
                () -> {
                    if (!closed) {
                        pollSoon();
                        pollShapesLater();
                    }
                });
    }

    /// Why this node's program must not run at all; empty if it may, or that is not known yet.
    public String refusal() {
        return Objects.requireNonNullElse(shapeRefusal, "");
    }

    /// Checks the program once the view has its announcement, and so is newer than the start. It is
    /// accepted when the [ProgramRecord] has its start.
    ///
    /// @return whether it may run
    private boolean checkShapes(MetadataView view) {
        if (shapes != null && isCheckDue(view)) {
            String refusal = shapes.refusal(view);
            if (!refusal.isEmpty()) {
                // that message is clearer, and its remedy the same
                shapeRefusal = trouble().isEmpty() ? refusal : trouble();
            } else if (shapes.start(view, self.node()) == null) {
                retiring = ProgramSchemas.retiring(ProgramRecord.in(view), self.node());
                shapeRefusal = "";
            }
        }
        return "".equals(shapeRefusal);
    }

    private boolean isCheckDue(MetadataView view) {
        return shapeRefusal == null
                && view.founded()
                && (refusals >= REFUSALS_MAX || announcements(view).isEmpty())
                && (Objects.requireNonNull(entities).hasAllSamples()
                        || scheduler.nanos() - startedNanos >= SAMPLES_NANOS);
    }

    /// The entry that drops the retired fields of the types that were written, as far as all nodes
    /// have retired them; null for none.
    private @Nullable MetadataEntry dropping(MetadataView view) {
        if (retiring.isEmpty()) {
            return null;
        }
        ProgramRecord stored = ProgramRecord.in(view);
        retiring = ProgramSchemas.retiring(stored, self.node());
        ProgramRecord next =
                stored.dropping(
                        retiring.stream()
                                .filter(step -> writtenWhileRetiring.contains(step.type()))
                                .toList(),
                        ProgramRecord.membersIn(view));
        return next.equals(stored) ? null : next.entryAfter(view);
    }

    public void close() {
        closed = true;
    }

    /// Whether the node may register its start: other nodes then see which services it lacks.
    public synchronized boolean isAnnounced() {
        MetadataView view = zero.view();
        return !ClusterVersion.isServed(view.version())
                || ((refusals >= REFUSALS_MAX || announcements(view).isEmpty())
                        && checkShapes(view)
                        && hasStoredSchemas());
    }

    /// Whether group 0 has the schemas of this program, or cannot store them.
    public synchronized boolean hasStoredSchemas() {
        return shapes == null
                || !"".equals(shapeRefusal)
                || refusals >= REFUSALS_MAX
                || shapes.updates(zero.view()).isEmpty();
    }

    /// Why this node cannot apply the commands of others; empty if it can. Logs it the first time.
    public String trouble() {
        ServiceVersions versions = new ServiceVersions(zero.view());
        for (Map.Entry<String, Integer> service : hosted.entrySet()) {
            int active = versions.active(service.getKey());
            if (active > service.getValue()) {
                String trouble =
                        "the cluster uses version %d of %s, and this node has version %d: start it with the newer program"
                                .formatted(active, noun + service.getKey(), service.getValue());
                if (!isTroubleLogged.getAndSet(true)) {
                    LOG.error("This node's program is too old: {}", trouble);
                }
                return trouble;
            }
        }
        return "";
    }

    /// Sends a request as soon as all nodes have what it needs. Requests with the same need keep
    /// their order.
    ///
    /// @param send gets the time that is left; must not block
    /// @param unsent gives the result if the nodes do not have it within `limit`
    @Override
    public <T> CompletableFuture<T> whenActive(
            Need need,
            Duration limit,
            Function<Duration, CompletableFuture<T>> send,
            Function<Outcome.Rejected, T> unsent) {
        if (zero.closed() != null) {
            return CompletableFuture.completedFuture(unsent.apply(rejection(need)));
        }
        // the node itself refuses the commands of a service that it lacks
        boolean isForeign = need.version() == 1 && !hosted.containsKey(need.service());
        return isForeign || (!isHolding && admitsCall(need))
                ? send.apply(limit)
                : hold(need, limit, send, unsent);
    }

    private <T> CompletableFuture<T> hold(
            Need need,
            Duration limit,
            Function<Duration, CompletableFuture<T>> send,
            Function<Outcome.Rejected, T> unsent) {
        synchronized (this) {
            if (held.containsKey(need) || !admitsCall(need)) {
                CompletableFuture<T> result = new CompletableFuture<>();
                held.computeIfAbsent(need, _ -> new ArrayDeque<>())
                        .add(
                                new Held(
                                        scheduler.nanos() + limit.toNanos(),
                                        result,
                                        left -> forward(() -> send.apply(left), result),
                                        () -> result.complete(unsent.apply(rejection(need)))));
                isHolding = true;
                pollSoon();
                return result;
            }
        }
        return send.apply(limit);
    }

    private static <T> Runnable forward(
            Supplier<CompletableFuture<T>> send, CompletableFuture<T> result) {
        try {
            CompletableFuture<T> sent = send.get();
            return () -> GivingUp.relay(sent, result);
        } catch (RuntimeException failure) {
            return () -> result.completeExceptionally(failure);
        }
    }

    /// Whether a request may be sent now. Starts to record its first use, if all nodes are ready
    /// for it.
    private boolean admits(Need need) {
        MetadataView view = zero.view();
        ServiceVersions versions = new ServiceVersions(view);
        boolean isFirstVersion = need.version() == 1;
        if (versions.isUsed(need.service(), need.version()) || (isFirstVersion && !hostsServices)) {
            return true;
        }
        if (!versions.lacking(need.service(), need.version()).isEmpty()) {
            return false;
        }
        if (isFirstVersion && !need.isWrite()) {
            return true;
        }
        if (!showsThisStart(view)) {
            return false;
        }
        want(need);
        // a service must stay usable while group 0 cannot record anything
        return isFirstVersion;
    }

    /// The first write of a type also waits a moment for its schema, without which the next program
    /// would not be checked.
    private boolean admitsCall(Need need) {
        if (zero.closed() != null || !admits(need)) {
            return false;
        }
        if (shapes == null || !need.isWrite()) {
            return true;
        }
        MetadataView view = zero.view();
        return new ServiceVersions(view).isUsed(need.service(), 1)
                || scheduler.nanos()
                                - firstWrites.computeIfAbsent(
                                        need.service(), _ -> scheduler.nanos())
                        >= FIRST_WRITE_NANOS;
    }

    /// An older view may lack the rollback of another node.
    private boolean showsThisStart(MetadataView view) {
        NodeInfo own = view.topology().node(self.node());
        return own != null && own.incarnation() >= self.incarnation();
    }

    private synchronized void want(Need need) {
        wanted.merge(need.service(), need.version(), Math::max);
        pollSoon();
    }

    private synchronized void pollSoon() {
        if (!isPolling) {
            isPolling = true;
            scheduler.after(POLL_NANOS, this::poll);
        }
    }

    private synchronized void poll() {
        isPolling = false;
        held.forEach(this::release);
        held.values().removeIf(ArrayDeque::isEmpty);
        isHolding = !held.isEmpty();
        MetadataView view = zero.view();
        ServiceVersions versions = new ServiceVersions(view);
        List<MetadataEntry> entries = announcements(view);
        wanted.entrySet()
                .removeIf(one -> versions.activation(one.getKey(), one.getValue()) == null);
        wanted.forEach((service, version) -> {
            MetadataEntry activation =
                    Objects.requireNonNull(versions.activation(service, version));
            // a full registry must not keep a version from its use
            entries.add(
                    shapes != null && refusals < REFUSALS_MAX && checkShapes(view)
                            ? shapes.withShape(view, service, activation)
                            : activation);
        });
        if (shapes != null && checkShapes(view)) {
            entries.addAll(shapes.updates(view));
            Optional.ofNullable(dropping(view)).ifPresent(entries::add);
        } else if (shapes != null && isCheckDue(view)) {
            Optional.ofNullable(shapes.start(view, self.node())).ifPresent(entries::add);
        }
        boolean hasEntries = !closed && !entries.isEmpty();
        if (hasEntries && ClusterVersion.isServed(view.version())) {
            propose(entries.getFirst());
        }
        if (hasEntries || isHolding || (shapeRefusal == null && !closed)) {
            pollSoon();
        }
    }

    private void release(Need need, ArrayDeque<Held> requests) {
        boolean isAdmitted = !closed && admitsCall(need);
        for (int count = requests.size(); count > 0; count--) {
            Held request = requests.removeFirst();
            Duration left = Duration.ofNanos(request.untilNanos() - scheduler.nanos());
            if (request.result().isDone()) {
                continue;
            }
            if (closed || zero.closed() != null || !left.isPositive()) {
                scheduler.after(0, request.reject());
            } else if (isAdmitted) {
                scheduler.after(0, request.send().apply(left));
            } else {
                requests.addLast(request);
            }
        }
    }

    private List<MetadataEntry> announcements(MetadataView view) {
        List<MetadataEntry> entries = new ArrayList<>();
        if (hostsServices) {
            Optional.ofNullable(
                            new HostedServices(view).announcement(self, hosted.navigableKeySet()))
                    .ifPresent(entries::add);
        }
        ServiceVersions versions = new ServiceVersions(view);
        hosted.forEach((service, version) ->
                Optional.ofNullable(versions.announcement(self, service, version))
                        .ifPresent(entries::add));
        return entries;
    }

    private void propose(MetadataEntry entry) {
        if (!isProposing && scheduler.nanos() - proposeAtNanos >= 0) {
            isProposing = true;
            var _ =
                    zero.submit(MetadataCodec.encode(entry), PROPOSAL)
                            .whenComplete(
                                    (outcome, _) -> scheduler.after(0, () -> proposed(outcome)));
        }
    }

    private synchronized void proposed(@Nullable Outcome outcome) {
        isProposing = false;
        if (outcome instanceof Outcome.Applied) {
            refusals = 0;
            backoff.reset();
            pauseNanos = POLL_NANOS;
        } else if (outcome instanceof Outcome.Rejected refusal
                && refusal.code() == Outcome.Code.REFUSED) {
            if (++refusals >= REFUSALS_MAX) {
                backoff.clamp(REFUSED_PAUSE_NANOS, REFUSED_PAUSE_NANOS);
            }
            pauseNanos = backoff.nextNanos(scheduler.nanos() + self.node().value());
        }
        proposeAtNanos = scheduler.nanos() + pauseNanos;
    }

    @Override
    public boolean isActive(String service, int version, boolean isWrite) {
        return admitsCall(new Need(service, version, isWrite));
    }

    @Override
    public Reach reachOfReads() {
        return shapes != null && "".equals(shapeRefusal) ? Reach.NEAREST : Reach.FORWARD;
    }

    @Override
    public boolean activate(String service, int version) {
        return admits(new Need(service, version, /* isWrite= */ true));
    }

    @Override
    public void awaitActive(String service, int version, boolean isWrite, Duration limit) {
        Need need = new Need(service, version, isWrite);
        long untilNanos = scheduler.nanos() + limit.toNanos();
        while (!admitsCall(need)) {
            if (closed
                    || zero.closed() != null
                    || scheduler.nanos() - untilNanos >= 0
                    || Thread.currentThread().isInterrupted()) {
                throw new RejectedException(rejection(need));
            }
            scheduler.sleep(POLL_NANOS);
        }
    }

    private Outcome.Rejected rejection(Need need) {
        ClosedState role = zero.closed();
        if (role != null) {
            return role.rejection();
        }
        MetadataView view = zero.view();
        Outcome.Rejected tooOld = Upgrade.rejection(view);
        if (tooOld != null) {
            return tooOld;
        }
        List<NodeId> lacking = new ServiceVersions(view).lacking(need.service(), need.version());
        boolean isFirstVersion = need.version() == 1;
        Outcome.Code code = Outcome.Code.UNSUPPORTED;
        String why;
        if (!lacking.isEmpty()) {
            why = lacking + " do not have it: upgrade or remove these nodes";
        } else if (isFirstVersion) {
            code = closed ? Outcome.Code.STOPPING : Outcome.Code.NO_LEADER;
            why =
                    showsThisStart(view)
                            ? "group 0 has not recorded its first use yet: retry"
                            : "this node has not reached group 0 since its start: retry when it is"
                                    + " ready";
        } else {
            why = "group 0 has not activated it yet: retry";
        }
        return new Outcome.Rejected(
                code,
                Outcome.Retry.LATER,
                /* leader= */ null,
                "the request needs %s%s, and %s"
                        .formatted(
                                isFirstVersion ? "" : "version " + need.version() + " of ",
                                noun + need.service(),
                                why));
    }
}
