package dev.quorate.entities.machine;

import dev.quorate.api.Outcome;
import dev.quorate.effect.EffectEvaluator;
import dev.quorate.effect.Evaluation;
import dev.quorate.effect.EvaluationBatch;
import dev.quorate.effect.Revision;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.kv.engine.RowSource;
import dev.quorate.kv.keyspace.EntityHead;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.keyspace.OutboxIndex;
import dev.quorate.kv.keyspace.SlotRevisions;
import dev.quorate.kv.machine.FrozenRows;
import dev.quorate.kv.transfer.RowEffect;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the messages and timers of one group on its leader, in the order of their arrival, and
/// turns each into an effect (ADR 96). A detached handler holds up only its own slot.
final class EntityEvaluator implements EffectEvaluator {
    /// Further messages wait while the effects that are not applied have this size.
    private static final long OVERLAY_BYTES_MAX = 8 << 20;

    private static final int TIMERS_MAX = 512;
    private static final long TIMER_LIMIT_NANOS = 30_000_000_000L;

    private final EntityMachine machine;
    private final GroupId group;
    private final Handlers handlers;
    private final NodeHandlers node;
    private final int partBytes;
    private final Overlay overlay = new Overlay();

    // all progress is in fields, because another thread continues after a call was detached
    private final ArrayDeque<Work> queue = new ArrayDeque<>();
    private final Map<Integer, Blocked> blocked = new LinkedHashMap<>();
    private List<Evaluation> results = new ArrayList<>();
    private @Nullable Started started;
    private long term;
    private long nextMicros;
    private @Nullable String growthRefusal;

    final LaneCalls calls;
    private volatile long readMicros;
    private long readDeadlineNanos;

    private sealed interface Work {}

    /// @param firedMicros when its entity's timer was fired for it; 0 if it was not
    private record Message(EvaluationBatch.Input input, EntityRequest request, long firedMicros)
            implements Work {}

    private record Timer(EntityName name) implements Work {}

    private record FindTimers() implements Work {}

    private record EndTimers() implements Work {}

    private record Started(Work work, EntityName name) {}

    /// A slot whose call is detached, and the work that waits for it.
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
    public void submit(EvaluationBatch batch) {
        if (batch.term() != term) {
            reset();
            term = batch.term();
        }
        batch.discarded().forEach(overlay::discard);
        nextMicros = Math.max(nextMicros, batch.logMicros());
        growthRefusal = batch.growthRefusal();
        for (EvaluationBatch.Input input : batch.inputs()) {
            queue.add(new Message(input, EntityRequest.decode(input.command()), 0));
        }
        if (batch.firesTimers()) {
            queue.add(new FindTimers());
        }
    }

    /// Drops all work of a term, or of rows that a snapshot replaces (rule E6).
    void reset() {
        overlay.clear();
        queue.clear();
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
            unblock();
        }
        while (!queue.isEmpty() && overlay.bytes() < OVERLAY_BYTES_MAX) {
            switch (queue.remove()) {
                case Message message -> evaluate(message, nowNanos, isApplied);
                case Timer timer -> evaluate(timer, nowNanos);
                case FindTimers _ -> findTimers();
                case EndTimers _ ->
                        results.add(
                                new Evaluation.TimersEnded(
                                        keys().hasRemains()
                                                || keys().firstExpiryMicros() <= nextMicros));
            }
        }
        machine.requireRowsKept();
        List<Evaluation> done = results;
        results = new ArrayList<>();
        return done;
    }

    private void findTimers() {
        BiConsumer<GroupId, List<OutboxIndex.Ticket>> dispatcher = node.dispatcher().get();
        if (dispatcher != null && handlers.context().get().whySuspended().isEmpty()) {
            List<OutboxIndex.Ticket> due = keys().entities().takeDue(nextMicros);
            if (!due.isEmpty()) {
                dispatcher.accept(group, due);
            }
        }
        queue.addFirst(new EndTimers());
        keys().entities()
                .allDue(nextMicros, TIMERS_MAX)
                .reversed()
                .forEach(name -> queue.addFirst(new Timer(name)));
    }

    private void evaluate(Timer timer, long nowNanos) {
        EntityName name = timer.name();
        int slot = name.slot();
        if (!blocked.containsKey(slot)
                && keys().entities().isFree(slot)
                && timerOf(name, slot) <= nextMicros) {
            start(
                    new Started(timer, name),
                    slot,
                    "the timer of entity " + name.type(),
                    nowNanos + TIMER_LIMIT_NANOS);
        }
    }

    private void evaluate(Message message, long nowNanos, Predicate<Bytes> isApplied) {
        EvaluationBatch.Input input = message.input();
        if (nowNanos - input.deadlineNanos() >= 0) {
            results.add(
                    rejected(
                            message,
                            Outcome.Code.TIMEOUT,
                            "the message has not run before its deadline"));
            return;
        }
        EntityName name = EntityName.of(message.request().type(), message.request().key());
        int slot = name.slot();
        Bytes session = input.session();
        Blocked behind = blocked.isEmpty() ? null : blocked.get(slot);
        boolean isSkipped =
                (!session.isEmpty() && (overlay.has(session) || isApplied.test(session)))
                        || !keys().entities().isFree(slot);
        if (isTransaction(message)) {
            if (behind != null || isSkipped) {
                finish(message, CallRun.NEEDS_LOCKS);
            } else {
                // a body may use all of its deadline
                start(
                        new Started(message, name),
                        slot,
                        "a transaction",
                        input.deadlineNanos() + LaneCalls.REPLY_NANOS);
            }
        } else if (behind != null) {
            behind.waiting().add(message);
        } else if (isSkipped) {
            results.add(new Evaluation.Skipped(input.requestId()));
        } else if (runsHandler(message.request()) && isOverdue(name, slot, message.firedMicros())) {
            queue.addFirst(new Message(input, message.request(), nextMicros));
            queue.addFirst(new Timer(name));
        } else {
            start(
                    new Started(message, name),
                    slot,
                    whatOf(message.request()),
                    input.deadlineNanos());
        }
    }

    private static boolean isTransaction(Work work) {
        return work instanceof Message message
                && message.request() instanceof EntityRequest.Transact;
    }

    private static boolean runsHandler(EntityRequest request) {
        return request instanceof EntityRequest.Call
                || (request instanceof EntityRequest.Outbox outbox && outbox.runsHandler());
    }

    private String whatOf(EntityRequest request) {
        if (request instanceof EntityRequest.Call call) {
            return handlers.whatOf(call);
        }
        return runsHandler(request)
                ? "the end of a task of entity " + request.type()
                : "a change without a handler";
    }

    /// A timer that has just run may have set itself again, which must not starve the write.
    private boolean isOverdue(EntityName name, int slot, long firedMicros) {
        return timerOf(name, slot) <= (firedMicros == 0 ? nextMicros : firedMicros)
                && handlers.context().get().whySuspended().isEmpty();
    }

    private long timerOf(EntityName name, int slot) {
        return EntityHead.timerOf(rowsOf(slot).get(keys().rows().entity(name)));
    }

    private RowSource rowsOf(int slot) {
        return overlay.over(keys().entities().source(), slot);
    }

    private long revisionOf(int slot) {
        return overlay.revision(slot, keys().entities().revisions().of(slot));
    }

    private CallRun newRun(RowSource rows, int slot) {
        long micros = nextMicros++;
        Draft draft = new Draft(keys().rows(), rows, slot, micros, growthRefusal);
        return new CallRun(handlers, node.timers(), draft, revisionOf(slot), micros);
    }

    private void start(Started work, int slot, String what, long deadlineNanos) {
        String suspended = handlers.context().get().whySuspended();
        if (!suspended.isEmpty()) {
            if (work.work() instanceof Message message) {
                results.add(
                        rejected(
                                message,
                                Outcome.Code.STOPPING,
                                "the leader runs no handlers: " + suspended));
            }
            return;
        }
        LaneCall.Subject subject = new LaneCall.Subject(work.name(), what);
        EntityException refusal = node.detached().refusal(subject);
        if (refusal != null) {
            fail(work, refusal);
            return;
        }
        LaneCall call =
                new LaneCall(
                        subject,
                        /* isRead= */ false,
                        rowsOf(slot),
                        () -> viewOf(slot),
                        deadlineNanos);
        CallRun run = newRun(call, slot);
        started = work;
        CallRun.Ending ending = calls.run(call, () -> execute(work, run));
        started = null;
        finish(work.work(), ending);
    }

    private CallRun.Ending execute(Started started, CallRun run) {
        if (!(started.work() instanceof Message message)) {
            return run.fire(started.name());
        }
        if (message.request() instanceof EntityRequest.Outbox change) {
            return run.change(change);
        }
        if (message.request() instanceof EntityRequest.Transact transact) {
            return run.transact(started.name().slot(), node.bodies().of(transact));
        }
        return message.request() instanceof EntityRequest.Call call
                ? run.write(call)
                : run.delete(started.name());
    }

    private LaneCall.View viewOf(int slot) {
        FrozenRows frozen = machine.frozenRows();
        return new LaneCall.View(overlay.copyOver(frozen.view(), slot), frozen::close);
    }

    /// Ends work whose handler cannot run.
    private void fail(Started work, EntityException cause) {
        int slot = work.name().slot();
        if (isTransaction(work.work())) {
            finish(work.work(), CallRun.NEEDS_LOCKS);
        } else if (work.work() instanceof Message) {
            finish(work.work(), newRun(rowsOf(slot), slot).failed(cause));
        } else if (timerOf(work.name(), slot) <= nextMicros) {
            finish(work.work(), newRun(rowsOf(slot), slot).postpone(work.name(), cause));
        }
    }

    private void finish(Work work, CallRun.Ending ending) {
        EvaluationBatch.Input input = work instanceof Message message ? message.input() : null;
        long requestId = input == null ? Evaluation.NO_REQUEST : input.requestId();
        switch (ending) {
            case CallRun.Rejected(Outcome.Rejected outcome) ->
                    results.add(new Evaluation.Rejected(requestId, outcome));
            case CallRun.Changed(RowEffect effect, var rows) -> {
                Evaluation.Effect encoded = effect.encode(requestId, partBytes);
                long bytes = encoded.command().length() + (long) encoded.parts().size() * partBytes;
                overlay.add(
                        effect.revision(),
                        input == null ? Bytes.EMPTY : input.session(),
                        rows,
                        bytes);
                nextMicros = Math.max(nextMicros, effect.revision().micros() + 1);
                node.rests().wrote(effect.revision().slot());
                results.add(encoded);
            }
        }
    }

    private static Evaluation rejected(Message message, Outcome.Code code, String sentence) {
        return new Evaluation.Rejected(
                message.input().requestId(), EntityWrites.rejection(code, sentence).outcome());
    }

    /// Takes the results of detached calls, and queues the work that has waited for them.
    private void unblock() {
        for (int slot : List.copyOf(blocked.keySet())) {
            Blocked one = Objects.requireNonNull(blocked.get(slot));
            if (!one.call().isOver()) {
                continue;
            }
            blocked.remove(slot);
            one.waiting().reversed().forEach(queue::addFirst);
            EntityException timeout = one.call().timeout();
            if (timeout != null) {
                fail(one.started(), timeout);
            } else if (one.call().result() instanceof CallRun.Ending ending
                    && isCurrent(ending, slot)) {
                finish(one.started().work(), ending);
            } else {
                queue.addFirst(one.started().work());
            }
        }
    }

    private boolean isCurrent(CallRun.Ending ending, int slot) {
        return !(ending instanceof CallRun.Changed changed)
                || changed.effect().expected() == revisionOf(slot);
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

    @Override
    public boolean detachCall() {
        return calls.detach();
    }

    @Override
    public void resume(long nowNanos) {
        LaneCalls.Detached call = calls.resume(nowNanos);
        Started work = started;
        if (call != null && work != null) {
            blocked.put(work.name().slot(), new Blocked(work, call, new ArrayList<>()));
        }
        started = null;
    }

    @Override
    public boolean hasDetachedCalls() {
        return calls.hasDetached() || !blocked.isEmpty();
    }
}
