package dev.quorate.internal.entities;

import dev.quorate.api.Outcome;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.effect.Evaluation;
import dev.quorate.internal.effect.EvaluationBatch;
import dev.quorate.internal.effect.FairQueue;
import dev.quorate.internal.effect.FairQueue.Owner;
import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.DueTimers;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.OutboxIndex;
import dev.quorate.internal.rows.keyspace.SlotRevisions;
import dev.quorate.internal.rows.machine.FrozenRows;
import dev.quorate.internal.rows.transfer.RowEffect;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the messages, transactions and timers of one group on its leader, and turns each into an
/// effect (ADR 82, ADR 107).
///
/// 1. [#submit] queues each request behind the others of its caller for the same entity.
/// 2. [#run] takes work from the [FairQueue] until the [TimeSlice] is used up. The lane then does
///    its other work, and calls [#beginSlice].
/// 3. Each piece of work runs on a [Draft] over the applied rows and the [Overlay]. A transaction
///    asks for each further slot that it uses.
/// 4. Its effect joins the overlay, and goes to the core, which appends it.
///
/// A slow run is detached from the lane. It blocks the slots that it has declared or used, and its
/// effect counts only if they still have the same revisions.
final class EntityEvaluator implements EffectEvaluator {
    /// Further messages wait while the effects that are not applied have this size.
    private static final long OVERLAY_BYTES_MAX = 8 << 20;

    /// The callers of timers and of deliveries; see [EntityRequest.Caller].
    private static final Owner TIMERS = new Owner(-1);

    static final long DELIVERIES = -2;

    /// The core answers a request a little before its deadline.
    private static final long DEADLINE_MARGIN_NANOS = 100_000_000;

    /// A term's first work may be an item that has just become due. No crashed leader has begun it,
    /// because a failover takes longer than this.
    private static final long FAILOVER_MICROS_MIN = 100_000;

    private static final int TIMERS_MAX = 512;
    private static final long TIMER_LIMIT_NANOS = 30_000_000_000L;

    private final EntityMachine machine;
    private final GroupId group;
    private final Handlers handlers;
    private final NodeHandlers node;
    private final int partBytes;
    private final LaneCall.Subject queries;
    private final Overlay overlay = new Overlay();

    // all progress is in fields, because another thread continues after a call was detached
    private final FairQueue<Work> queue = new FairQueue<>();
    private final Map<Integer, Blocked> blocked = new LinkedHashMap<>();
    private List<Evaluation> results = new ArrayList<>();
    private @Nullable Started started;
    private long term;
    private int share = 1;

    /// Whether timers are queued. The core starts no further round before their end.
    private boolean isFiring;

    private long nextMicros;
    private @Nullable String growthRefusal;
    private Predicate<VShardId> mayJoin = _ -> false;

    final LaneCalls calls;
    private volatile long readMicros;
    private long readDeadlineNanos;

    private sealed interface Work {
        default Owner owner() {
            return TIMERS;
        }
    }

    /// @param firedMicros when its entity's timer was fired for it; 0 if it was not
    /// @param arrivedNanos by the system's clock, and only for the slow log
    private record Message(
            EvaluationBatch.Input input,
            EntityRequest request,
            Owner owner,
            long firedMicros,
            long arrivedNanos)
            implements Work {}

    /// @param previous for a delayed item, the one before it in its slot and round; otherwise null
    private record Timer(EntityName name, @Nullable EntityName previous) implements Work {}

    private record BeginTimers() implements Work {}

    /// @param left how many more the round may have
    private record NextTimer(int left) implements Work {}

    private record EndTimers() implements Work {}

    private record Started(Work work, EntityName name, UsedSlots slots) {}

    /// A call that is detached, and the work that waits for one of its slots.
    private record Blocked(Started started, LaneCalls.Detached call, List<Work> waiting) {}

    /// @param partBytes see [RowEffect#PART_BYTES]
    EntityEvaluator(
            EntityMachine machine,
            GroupId group,
            Handlers handlers,
            NodeHandlers node,
            int partBytes) {
        this.machine = machine;
        this.group = group;
        this.handlers = handlers;
        this.node = node;
        this.partBytes = partBytes;
        queries = new LaneCall.Subject(EntityName.of("", group.toString()), "a query of tables");
        calls = new LaneCalls(handlers, node.detached());
    }

    private Keyspace keys() {
        return machine.keyspace();
    }

    @Override
    public Mode mode() {
        SlotRevisions revisions = keys().entities().revisions();
        return new Mode(EntityRequest.FORMAT, revisions.markerIndex(), revisions.hasHistory());
    }

    @Override
    public void share(int groups) {
        share = groups;
        machine.share(groups);
    }

    @Override
    public void submit(EvaluationBatch batch) {
        if (batch.term() != term) {
            reset();
            term = batch.term();
            keys().entities()
                    .outbox()
                    .beginTerm(
                            Math.max(
                                    keys().status().stampMicros() + 1,
                                    batch.logMicros() - FAILOVER_MICROS_MIN));
        }
        if (!batch.discarded().isEmpty()) {
            overlay.discard(batch.discarded());
        }
        nextMicros = Math.max(nextMicros, batch.logMicros());
        growthRefusal = batch.growthRefusal();
        mayJoin = batch.mayJoin();
        long arrivedNanos = System.nanoTime();
        for (EvaluationBatch.Input input : batch.inputs()) {
            EntityRequest request = EntityRequest.decode(input.command());
            Owner owner = ownerOf(input.command(), request);
            queue.add(owner, new Message(input, request, owner, 0, arrivedNanos));
        }
        if (batch.firesTimers()) {
            queue.add(TIMERS, new BeginTimers());
        }
    }

    /// Drops all work of a term, or of rows that a snapshot replaces (rule E6).
    void reset() {
        overlay.clear();
        queue.clear();
        isFiring = false;
        blocked.clear();
        results = new ArrayList<>();
    }

    void applied(Revision revision) {
        overlay.applied(revision);
    }

    @Override
    public boolean isBusy() {
        return !queue.isEmpty() || !results.isEmpty() || !blocked.isEmpty() || calls.hasDetached();
    }

    @Override
    public List<Evaluation> run(long nowNanos, Predicate<Bytes> isApplied) {
        nextMicros = Math.max(nextMicros, keys().status().stampMicros() + 1);
        if (calls.hasDetached() || !blocked.isEmpty()) {
            calls.expire(nowNanos);
            unblock(nowNanos);
        }
        if (isFiring) {
            dispatchOutboxes(); // they must not wait for a round of slow timers
        }
        calls.ofWrites.start();
        while (!queue.isEmpty()
                && overlay.bytes() < OVERLAY_BYTES_MAX * share
                && !calls.ofWrites.isUsed()) {
            switch (queue.remove()) {
                case Message message -> evaluate(message, nowNanos, isApplied);
                case Timer timer -> evaluate(timer, nowNanos);
                case BeginTimers _ -> beginTimers();
                case NextTimer(int left) -> nextTimer(left, nowNanos);
                case EndTimers _ -> endTimers();
            }
            calls.ofWrites.count();
        }
        machine.requireRowsKept();
        List<Evaluation> done = results;
        results = new ArrayList<>();
        return done;
    }

    private void dispatchOutboxes() {
        BiConsumer<GroupId, List<OutboxIndex.Ticket>> dispatcher = node.dispatcher().get();
        if (dispatcher != null && handlers.context().get().whySuspended().isEmpty()) {
            List<OutboxIndex.Ticket> due = keys().entities().takeDue(nextMicros);
            if (!due.isEmpty()) {
                dispatcher.accept(group, due);
            }
        }
    }

    private void beginTimers() {
        dispatchOutboxes();
        isFiring = true;
        keys().entities().dueTimers().beginRound();
        queue.addFirst(TIMERS, new EndTimers());
        queue.addFirst(TIMERS, new NextTimer(TIMERS_MAX * share));
    }

    private void nextTimer(int left, long nowNanos) {
        DueTimers timers = keys().entities().dueTimers();
        if (left == 0 || keys().entities().isPaused(nextMicros)) {
            return;
        }
        if (timers.collect(nextMicros)) {
            queue.addFirst(TIMERS, new NextTimer(left));
        } else if (!timers.isRoundOver()) {
            DueTimers.Due due = timers.next(nextMicros);
            queue.addFirst(TIMERS, new NextTimer(due == null ? left : left - 1));
            if (due != null) {
                node.timers().waited(due.name(), due.waitedMicros(), nowNanos);
                evaluate(
                        new Timer(due.name(), due.name().isDelayed() ? due.previous() : null),
                        nowNanos);
            }
        }
    }

    private void endTimers() {
        isFiring = false;
        results.add(
                new Evaluation.TimersEnded(
                        keys().hasRemains() || keys().firstExpiryMicros() <= nextMicros));
    }

    private void evaluate(Timer timer, long nowNanos) {
        EntityName name = timer.name();
        int slot = name.slot();
        if (!blocked.containsKey(slot)
                && keys().entities().isFree(slot)
                && timerOf(name) <= nextMicros
                // that one may have met a lock, and must not be overtaken (rule M4)
                && (timer.previous() == null || timerOf(timer.previous()) == Cell.NEVER)) {
            long limitNanos = handlers.context().get().minDeadline().lengthen(TIMER_LIMIT_NANOS);
            start(timer, name, "the timer of entity " + name.type(), nowNanos + limitNanos);
        }
    }

    private void evaluate(Message message, long nowNanos, Predicate<Bytes> isApplied) {
        EvaluationBatch.Input input = message.input();
        if (nowNanos - input.deadlineNanos() >= 0) {
            reject(message, Outcome.Code.TIMEOUT, "the message has not run before its deadline");
            return;
        }
        EntityName name = EntityName.of(message.request().type(), message.request().key());
        int slot = name.slot();
        Bytes session = input.session();
        Blocked behind = blocked.isEmpty() ? null : blocked.get(slot);
        boolean isRepeated =
                !session.isEmpty() && (overlay.has(session) || isApplied.test(session));
        if (message.request() instanceof EntityRequest.Transact transact) {
            CallRun.Ending obstacle =
                    isRepeated
                            ? CallRun.NEEDS_LOCKS
                            : obstacleOf(slot, node.bodies().of(transact).declared());
            if (obstacle != null) {
                finish(message, obstacle);
            } else {
                // a body may use all of its deadline
                start(
                        message,
                        name,
                        "a transaction",
                        input.deadlineNanos() + LaneCalls.REPLY_NANOS);
            }
        } else if (behind != null) {
            behind.waiting().add(message);
        } else if (isRepeated || !keys().entities().isFree(slot)) {
            results.add(new Evaluation.Skipped(input.requestId()));
        } else if (runsHandler(message.request()) && isOverdue(name, message.firedMicros())) {
            queue.addFirst(
                    message.owner(),
                    new Message(
                            input,
                            message.request(),
                            message.owner(),
                            nextMicros,
                            message.arrivedNanos()));
            queue.addFirst(message.owner(), new Timer(name, null));
        } else {
            start(message, name, whatOf(message.request()), input.deadlineNanos());
        }
    }

    /// Why the body of a transaction need not begin; null if it may.
    private CallRun.@Nullable Ending obstacleOf(int first, SlotSet declared) {
        if (declared.size() > UsedSlots.COUNT_MAX) {
            return CallRun.NEEDS_LOCKS;
        }
        CallRun.Ending obstacle = null;
        for (int slot : declared.toArray()) {
            switch (admissionTo(slot, /* isFirst= */ slot == first)) {
                case UsedSlots.Denied _ -> {
                    return CallRun.NEEDS_LOCKS;
                }
                case UsedSlots.Locked _ -> obstacle = new CallRun.MetLock(declared);
                case UsedSlots.Admitted _ -> {}
            }
        }
        return obstacle;
    }

    /// @param isFirst whether the request was sent to this slot's group
    private UsedSlots.Admission admissionTo(int slot, boolean isFirst) {
        if (blocked.containsKey(slot) || !(isFirst || mayJoin.test(KeySlot.vshardOfSlot(slot)))) {
            return new UsedSlots.Denied();
        }
        if (keys().locks().isLocked(slot)) {
            return new UsedSlots.Locked(slot);
        }
        return keys().entities().isFree(slot) ? new UsedSlots.Admitted() : new UsedSlots.Denied();
    }

    /// Gives a transaction a further slot. Its revision is read at the same moment as its rows,
    /// which a detached call could not ensure (rule G5).
    private UsedSlots.Admission join(UsedSlots used, int slot) {
        UsedSlots.Admission answer = admissionTo(slot, /* isFirst= */ false);
        return answer instanceof UsedSlots.Admitted ? used.admit(slot, revisionOf(slot)) : answer;
    }

    private static boolean isTransaction(Work work) {
        return work instanceof Message message
                && message.request() instanceof EntityRequest.Transact;
    }

    private static boolean runsHandler(EntityRequest request) {
        return request instanceof EntityRequest.Call
                || request instanceof EntityRequest.Fill
                || request instanceof EntityRequest.Patch
                || (request instanceof EntityRequest.Outbox outbox && outbox.runsHandler());
    }

    private String whatOf(EntityRequest request) {
        if (request instanceof EntityRequest.Call call) {
            return handlers.whatOf(call);
        }
        if (request instanceof EntityRequest.Fill fill) {
            return "the backfill " + fill.backfill() + " of entity " + fill.type();
        }
        if (request instanceof EntityRequest.Patch) {
            return "a patch of entity " + request.type();
        }
        return runsHandler(request)
                ? "the end of a task of entity " + request.type()
                : "a change without a handler";
    }

    /// A timer that has just run may have set itself again, which must not starve the write.
    private boolean isOverdue(EntityName name, long firedMicros) {
        return timerOf(name) <= (firedMicros == 0 ? nextMicros : firedMicros)
                && handlers.context().get().whySuspended().isEmpty();
    }

    private long timerOf(EntityName name) {
        return EntityHead.timerOf(rows().get(keys().rows().entity(name)));
    }

    private RowSource rows() {
        return overlay.over(keys().entities().source());
    }

    private long revisionOf(int slot) {
        return overlay.revision(slot, keys().entities().revisions().of(slot));
    }

    private UsedSlots slotOf(EntityName name) {
        return new UsedSlots(name.slot(), revisionOf(name.slot()));
    }

    private CallRun newRun(RowSource rows, UsedSlots slots) {
        long micros = nextMicros++;
        return new CallRun(
                handlers,
                node.timers(),
                new Draft(keys().rows(), rows, slots, micros, growthRefusal),
                micros);
    }

    private void start(Work work, EntityName name, String what, long deadlineNanos) {
        String suspended = handlers.context().get().whySuspended();
        if (!suspended.isEmpty()) {
            reject(work, Outcome.Code.STOPPING, "the leader runs no handlers: " + suspended);
            return;
        }
        LaneCall.Subject subject = new LaneCall.Subject(name, what);
        EntityException refusal = node.detached().refusal(subject);
        if (refusal != null) {
            fail(work, name, refusal);
            return;
        }
        if (!node.detached().hasRoomFor(subject)) {
            reject(work, Outcome.Code.OVERLOADED, DetachedCalls.whyFull(subject));
            return;
        }
        UsedSlots slots = slotOf(name);
        LaneCall call =
                new LaneCall(
                        subject, /* isRead= */ false, rows(), () -> viewOf(slots), deadlineNanos);
        if (work instanceof Message message
                && message.request() instanceof EntityRequest.Transact transact) {
            // a body that is detached before it uses them would otherwise have to run again
            for (int slot : node.bodies().of(transact).declared().toArray()) {
                var _ = slots.admit(slot, revisionOf(slot));
            }
            slots.growWith(slot -> call.onLane(() -> join(slots, slot), new UsedSlots.Denied()));
        }
        CallRun run = newRun(call, slots);
        Started own = new Started(work, name, slots);
        started = own;
        CallRun.Ending ending = calls.run(call, () -> execute(own, run));
        started = null;
        finish(work, ending);
    }

    private CallRun.Ending execute(Started started, CallRun run) {
        if (!(started.work() instanceof Message message)) {
            return run.fire(started.name());
        }
        return switch (message.request()) {
            case EntityRequest.Call call ->
                    run.write(call, System.nanoTime() - message.arrivedNanos());
            case EntityRequest.Fill fill -> run.fill(fill);
            case EntityRequest.Patch patch -> run.patch(patch);
            case EntityRequest.Outbox change -> run.change(change);
            case EntityRequest.Transact transact -> run.transact(node.bodies().of(transact).code());
            case EntityRequest.Delete delete -> run.delete(started.name(), delete.idempotencyKey());
            case EntityRequest.Erase erase -> run.erase(erase);
            case EntityRequest.Follow _, EntityRequest.Locate _, EntityRequest.Show _ ->
                    throw new IllegalArgumentException("a query is no change");
        };
    }

    private LaneCall.View viewOf(UsedSlots slots) {
        FrozenRows frozen = machine.frozenRows();
        return new LaneCall.View(overlay.copyOver(frozen.view(), slots::contains), frozen::close);
    }

    /// Ends work whose handler cannot run.
    private void fail(Work work, EntityName name, EntityException cause) {
        if (isTransaction(work)) {
            finish(work, CallRun.NEEDS_LOCKS);
        } else if (work instanceof Message) {
            finish(work, newRun(rows(), slotOf(name)).failed(cause));
        } else if (timerOf(name) <= nextMicros) {
            finish(work, newRun(rows(), slotOf(name)).postpone(name, cause));
        }
    }

    private void finish(Work work, CallRun.Ending ending) {
        EvaluationBatch.Input input = work instanceof Message message ? message.input() : null;
        long requestId = input == null ? Evaluation.NO_REQUEST : input.requestId();
        switch (ending) {
            case CallRun.Rejected(Outcome.Rejected outcome) ->
                    results.add(new Evaluation.Rejected(requestId, outcome));
            case CallRun.MetLock(SlotSet slots) ->
                    results.add(new Evaluation.Locked(requestId, slots));
            case CallRun.Changed(RowEffect effect, var rows) -> {
                Evaluation.Effect encoded = effect.encode(requestId, partBytes);
                long bytes = encoded.command().length() + (long) encoded.parts().size() * partBytes;
                overlay.add(effect, input == null ? Bytes.EMPTY : input.session(), rows, bytes);
                nextMicros = Math.max(nextMicros, effect.revision().micros() + 1);
                effect.slots().forEach(slot -> node.throttle().wrote(slot.number()));
                results.add(encoded);
            }
        }
    }

    /// A timer stays due instead.
    private void reject(Work work, Outcome.Code code, String sentence) {
        if (work instanceof Message message) {
            results.add(
                    new Evaluation.Rejected(
                            message.input().requestId(),
                            EntityWrites.rejection(code, sentence).outcome()));
        }
    }

    /// Takes the results of detached calls, and queues the work that has waited for them.
    private void unblock(long nowNanos) {
        for (int slot : List.copyOf(blocked.keySet())) {
            Blocked one = blocked.get(slot);
            if (one == null || !one.call().isOver()) {
                continue;
            }
            Started begun = one.started();
            blocked.keySet().removeIf(begun.slots()::contains);
            Work work = takeSuccessor(one, nowNanos);
            one.waiting().reversed().forEach(next -> queue.addFirst(next.owner(), next));
            EntityException timeout = one.call().timeout();
            if (timeout != null) {
                fail(work, begun.name(), timeout);
            } else if (one.call().result() instanceof CallRun.Ending ending && isCurrent(ending)) {
                finish(work, ending);
            } else if (isTransaction(work)) {
                finish(work, CallRun.NEEDS_LOCKS);
            } else if (one.call().call.isCutShort) {
                reject(
                        work,
                        Outcome.Code.OVERLOADED,
                        "the message has got less time than its handler takes: send fewer at a"
                                + " time, or give them a longer deadline");
            } else {
                queue.addFirst(work.owner(), work);
            }
        }
    }

    /// The work that gets the result of a detached call: its own, or after its deadline a retry of
    /// the same write, which would otherwise run the slow handler again.
    private static Work takeSuccessor(Blocked one, long nowNanos) {
        if (one.started().work() instanceof Message first
                && !first.input().session().isEmpty()
                && isLate(first, nowNanos)) {
            for (var waiting = one.waiting().iterator(); waiting.hasNext(); ) {
                if (waiting.next() instanceof Message retry
                        && retry.input().session().equals(first.input().session())
                        && retry.request().equals(first.request())
                        && !isLate(retry, nowNanos)) {
                    waiting.remove();
                    return retry;
                }
            }
        }
        return one.started().work();
    }

    private static boolean isLate(Message message, long nowNanos) {
        return nowNanos + DEADLINE_MARGIN_NANOS - message.input().deadlineNanos() >= 0;
    }

    private boolean isCurrent(CallRun.Ending ending) {
        return !(ending instanceof CallRun.Changed changed)
                || changed.effect().slots().stream()
                        .allMatch(slot -> slot.expected() == revisionOf(slot.number()));
    }

    @Override
    public boolean hasUsedSlice() {
        return calls.ofWrites.isUsed() || calls.ofReads.isUsed();
    }

    @Override
    public void beginSlice() {
        calls.ofWrites.renew();
        calls.ofReads.renew();
        queue.endTurn();
        keys().entities().dueTimers().endTurn();
    }

    @Override
    public boolean mayRead() {
        return !calls.ofReads.isUsed();
    }

    @Override
    public @Nullable Owner ownerOf(Bytes query) {
        try {
            return EntityRequest.isOne(query)
                            && EntityRequest.decode(query) instanceof EntityRequest.Call call
                    ? ownerOf(query, call)
                    : null;
        } catch (MalformedBytes _) {
            return null; // the machine reports it
        }
    }

    private static Owner ownerOf(Bytes encoded, EntityRequest request) {
        return new Owner(EntityRequest.callerOf(encoded).id(), request.type(), request.key());
    }

    @Override
    public void beginQuery(long clusterMicros, long deadlineNanos) {
        readMicros = clusterMicros;
        readDeadlineNanos = deadlineNanos;
    }

    /// The time of a read of rows with this log time.
    long readMicros(long logMicros) {
        return Math.max(logMicros, readMicros);
    }

    /// A call for the present query.
    LaneCall newRead(EntityRequest.Call call, RowSource rows, Supplier<LaneCall.View> freezer) {
        LaneCall.Subject subject =
                new LaneCall.Subject(EntityName.of(call.type(), call.key()), handlers.whatOf(call));
        return new LaneCall(subject, /* isRead= */ true, rows, freezer, readDeadlineNanos);
    }

    /// A call for the present query, which reads tables.
    LaneCall newQuery(RowSource rows, Supplier<LaneCall.View> freezer) {
        return new LaneCall(queries, /* isRead= */ true, rows, freezer, readDeadlineNanos);
    }

    @Override
    public boolean detachCall() {
        return calls.detach();
    }

    @Override
    public void resume(long nowNanos) {
        LaneCalls.Detached call = calls.resume(nowNanos);
        Started work = started;
        if (call != null && work != null) {
            Blocked slow = new Blocked(work, call, new ArrayList<>());
            work.slots().toList().forEach(slot -> blocked.put(slot.number(), slow));
        }
        started = null;
    }

    @Override
    public boolean hasDetachedCalls() {
        return calls.hasDetached() || !blocked.isEmpty();
    }
}
