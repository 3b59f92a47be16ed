package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.internal.effect.EffectCommands;
import dev.quorate.internal.effect.EffectEvaluator;
import dev.quorate.internal.effect.Evaluation;
import dev.quorate.internal.effect.EvaluationBatch;
import dev.quorate.internal.effect.Revision;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.raft.Raft;
import dev.quorate.internal.raft.RaftInput;
import dev.quorate.internal.session.GroupEntry;
import dev.quorate.internal.session.SessionCommand;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Passes the messages and timers of one replica to its [EffectEvaluator] while it leads, and
/// appends their effects. It also switches the group to effects, with a marker (rule E1).
final class GroupEvaluations {
    /// The time after which timers that are due, but could not run, are tried again.
    private static final long TIMER_RETRY_MICROS = 20_000;

    private final GroupReplica group;
    private final Raft raft;
    private final Turn turn;
    private final Requests requests;
    private final Supplier<MetadataView> view;
    private EffectEvaluator.Mode mode;

    // the term in which this replica leads, or 0; the following fields belong to it
    private long term;
    // requests that the lane does not have yet, each with the index that must be applied first
    private final Map<Request, Long> waiting = new LinkedHashMap<>();
    private final Map<Long, Request> running = new LinkedHashMap<>();
    private final Set<Request> reserving = new LinkedHashSet<>();
    private final ArrayDeque<Appended> appended = new ArrayDeque<>();
    private final List<Revision> discarded = new ArrayList<>();
    private Timers timers = Timers.IDLE;
    private long lastTimerIndex;
    private long markerIndex;

    private record Appended(LogPosition at, Revision revision) {}

    /// One round of timers runs at a time.
    private enum Timers {
        IDLE,
        DUE,
        RUNNING
    }

    GroupEvaluations(
            GroupReplica group,
            Turn turn,
            Requests requests,
            Supplier<MetadataView> view,
            EffectEvaluator.Mode mode) {
        this.group = group;
        this.turn = turn;
        this.requests = requests;
        this.view = view;
        this.mode = mode;
        raft = group.raft();
    }

    void mode(EffectEvaluator.Mode next) {
        mode = next;
    }

    boolean isMarked() {
        return mode.markerIndex() > 0;
    }

    /// Whether a restart, or a new replica that gets this log, may run handlers at apply.
    boolean replaysHandlers() {
        return mode.hasHistory()
                && (!isMarked() || raft.compacted().index() + 1 < mode.markerIndex());
    }

    /// Takes a message, and until the marker is applied also a step of a move.
    ///
    /// @return false if the request is appended as it is
    boolean takes(Request request) {
        boolean isMove = request.entry() instanceof GroupEntry.Move;
        if (!(isMove ? !isMarked() : isMessage(request))) {
            return false;
        }
        followRole();
        request.evaluating();
        // a write that has waited for a lock must see what the transaction has committed
        boolean hasWaited = !isMove && request.need() != null;
        waiting.put(request, hasWaited ? raft.lastPosition().index() : 0);
        if (hasWaited) {
            reserving.add(request);
        }
        return true;
    }

    private boolean isMessage(Request request) {
        int offset = request.entry() == null ? 0 : SessionCommand.COMMAND_OFFSET;
        return (request.entry() == null || request.entry() instanceof GroupEntry.SessionWrite)
                && request.payload().length() > offset
                && request.payload().at(offset) == mode.prefix();
    }

    /// Takes a tick that is due: the leader runs the timers (rule E9).
    void takeTick() {
        followRole();
        if (timers == Timers.IDLE && raft.appliedIndex() >= lastTimerIndex) {
            timers = Timers.DUE;
        }
    }

    /// The index of the first effect that is not applied; [Long#MAX_VALUE] for none.
    long firstIndex() {
        return appended.isEmpty() ? Long.MAX_VALUE : appended.getFirst().at().index();
    }

    SlotSet reservedSlots() {
        SlotSet slots = SlotSet.NONE;
        for (Request request : reserving) {
            slots = slots.union(Objects.requireNonNull(request.need()).slots());
        }
        return slots;
    }

    void forget(Request request) {
        waiting.remove(request);
        running.remove(request.id());
        GroupLocks locks = group.locks();
        if (reserving.remove(request) && locks != null) {
            locks.released();
        }
    }

    private void followRole() {
        long leading = raft.isLeader() ? raft.term() : 0;
        if (leading != term) {
            reset();
            term = leading;
        }
    }

    /// The term or the state machine has ended, and so has its overlay (rule E6).
    void reset() {
        List<Request> all = new ArrayList<>(running.values());
        all.addAll(waiting.keySet());
        for (Request request : all) {
            forget(request);
            requests.retry(request);
        }
        appended.clear();
        discarded.clear();
        timers = Timers.IDLE;
        lastTimerIndex = 0;
        markerIndex = 0;
    }

    /// Passes the work of this turn to the lane.
    void flush() {
        followRole();
        if (isMarked() && replaysHandlers()) {
            group.step(new RaftInput.Trim(mode.markerIndex()));
        }
        // a new leader first applies the entries of its predecessors
        if (term == 0 || group.reads().appliedTerm() != term || group.applyStopped() != null) {
            return;
        }
        if (!isMarked()) {
            mark();
            return;
        }
        List<EvaluationBatch.Input> inputs = waiting.isEmpty() ? List.of() : takeReady();
        if (!inputs.isEmpty() || !discarded.isEmpty() || timers == Timers.DUE) {
            turn.emit(
                    new NodeEffect.Evaluate(
                            group.id(),
                            new EvaluationBatch(
                                    term,
                                    raft.nextStampMicros(turn.now()),
                                    List.copyOf(discarded),
                                    inputs,
                                    timers == Timers.DUE,
                                    turn.admission().growthRefusal(group.id()),
                                    mayJoin(view.get()))));
            discarded.clear();
            timers = timers == Timers.DUE ? Timers.RUNNING : timers;
        }
    }

    /// An old routing table may still name a vShard that has left. The lane and apply know that
    /// from the vShard's row, but would take one without a row for their own (rule G4).
    private Predicate<VShardId> mayJoin(MetadataView known) {
        GroupId id = group.id();
        return vshard -> id.equals(known.routing().groupOf(vshard));
    }

    /// The marker is appended again if it was refused, as during the pause of a backup.
    private void mark() {
        if (ClusterVersion.isServed(view.get().version())
                && raft.appliedIndex() >= markerIndex
                && group.append(
                        null,
                        command(
                                EffectCommands.MARKER,
                                Evaluation.NO_REQUEST,
                                /* isContinuation= */ false))) {
            markerIndex = raft.lastPosition().index();
        }
    }

    private List<EvaluationBatch.Input> takeReady() {
        List<EvaluationBatch.Input> inputs = new ArrayList<>(waiting.size());
        waiting.entrySet()
                .removeIf(one -> {
                    boolean isReady = one.getValue() <= raft.appliedIndex();
                    if (isReady) {
                        start(one.getKey(), inputs);
                    }
                    return isReady;
                });
        return inputs;
    }

    private void start(Request request, List<EvaluationBatch.Input> inputs) {
        if (request.entry() instanceof GroupEntry.Move) {
            requests.retry(request);
            return;
        }
        running.put(request.id(), request);
        inputs.add(
                request.entry() instanceof GroupEntry.SessionWrite write
                        ? new EvaluationBatch.Input(
                                request.id(),
                                write.key().encode(),
                                write.command(),
                                request.deadlineNanos())
                        : new EvaluationBatch.Input(
                                request.id(),
                                Bytes.EMPTY,
                                request.payload(),
                                request.deadlineNanos()));
    }

    void evaluated(NodeInput.Evaluated done) {
        followRole();
        if (done.term() != term) {
            return;
        }
        for (Evaluation result : done.results()) {
            switch (result) {
                case Evaluation.Effect effect -> append(effect);
                case Evaluation.Skipped(long requestId) ->
                        take(requestId).ifPresent(one -> group.append(one, one.proposal()));
                case Evaluation.Locked(long requestId, SlotSet slots) ->
                        take(requestId).ifPresent(one -> awaitSlots(one, slots));
                case Evaluation.Rejected(long requestId, Outcome.Rejected outcome) ->
                        take(requestId).ifPresent(one -> requests.answer(one, outcome));
                case Evaluation.TimersEnded(boolean needsTick) ->
                        endTimers(needsTick, done.tickAtMicros());
            }
        }
    }

    private void awaitSlots(Request request, SlotSet slots) {
        request.metLock(slots, raft.nextStampMicros(turn.now()));
        requests.retry(request);
    }

    /// Empty if the request has ended meanwhile.
    private Optional<Request> take(long requestId) {
        Optional<Request> request = Optional.ofNullable(running.get(requestId));
        request.ifPresent(this::forget);
        return request;
    }

    private void append(Evaluation.Effect effect) {
        boolean isTimer = effect.requestId() == Evaluation.NO_REQUEST;
        Request request = take(effect.requestId()).orElse(null);
        if ((isTimer || request != null) && appendEntries(effect, request)) {
            appended.add(new Appended(raft.lastPosition(), effect.revision()));
            lastTimerIndex = isTimer ? raft.lastPosition().index() : lastTimerIndex;
        } else {
            discarded.add(effect.revision());
        }
    }

    /// If Raft refuses the first entry, it answers or reroutes the request.
    private boolean appendEntries(Evaluation.Effect effect, @Nullable Request request) {
        long requestId = effect.requestId();
        boolean isContinuation = false;
        for (Bytes part : effect.parts()) {
            if (!group.append(null, command(part, requestId, isContinuation))) {
                return false;
            }
            isContinuation = true;
        }
        Entry.Kind kind = Entry.Kind.COMMAND;
        Bytes payload = effect.command();
        if (request != null && request.entry() instanceof GroupEntry.SessionWrite write) {
            kind = Entry.Kind.SESSION_COMMAND;
            payload = new SessionCommand(write.key(), payload).encode();
        }
        long afterMicros = effect.revision().micros() - 1;
        return group.append(
                request,
                new RaftInput.Propose(requestId, kind, payload, afterMicros, isContinuation));
    }

    private static RaftInput.Propose command(
            Bytes command, long requestId, boolean isContinuation) {
        return new RaftInput.Propose(requestId, Entry.Kind.COMMAND, command, 0, isContinuation);
    }

    private void endTimers(boolean needsTick, long tickAtMicros) {
        timers = Timers.IDLE;
        if (needsTick) {
            group.proposeTick();
        } else if (raft.appliedIndex() >= lastTimerIndex) {
            group.postponeTick(
                    Math.max(tickAtMicros, turn.now().wallMicros() + TIMER_RETRY_MICROS));
        }
    }

    /// An entry was applied, or refused.
    void applied(Entry entry, Outcome outcome) {
        if (!appended.isEmpty() && appended.getFirst().at().equals(entry.position())) {
            Revision revision = appended.removeFirst().revision();
            if (!(outcome instanceof Outcome.Applied applied
                    && applied.served() == Outcome.Served.WRITTEN)) {
                discarded.add(revision);
            }
        }
    }
}
