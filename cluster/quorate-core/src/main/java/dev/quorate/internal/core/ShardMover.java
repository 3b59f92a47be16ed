package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.api.ShardedStateMachine;
import dev.quorate.internal.core.NodeEffect.CopyShard;
import dev.quorate.internal.core.ShardMove.Action;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.shard.ShardAnswer;
import dev.quorate.internal.shard.ShardChange;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Drives the moves of vShards whose source group is led by this node: executes the steps of each
/// [ShardMove], and repeats those that had no effect.
final class ShardMover {
    /// Maximum number of moves that a node drives at a time; the others wait. Moves to a group that
    /// does not reply do not count.
    private static final int MOVES_MAX = 16;

    private static final int TERM_SHIFT = 20;
    private static final long PAUSE_NANOS = 20_000_000;
    private static final long REQUEST_NANOS = 2_000_000_000;
    private static final long COPY_NANOS_MAX = 32 * REQUEST_NANOS;

    /// One move, and what it waits for.
    private static final class Running {
        private final ShardMove move;
        private final long term;

        // whether the move was abandoned, so that the target's leader drives it
        private final boolean isAbandoned;

        // the request in progress; 0 for none
        private long request;
        private boolean copying;
        // grows after each timeout: a machine may need long to encode a large key
        private long copyNanos = REQUEST_NANOS;
        private long retryAtNanos;

        private final PieceSize pieceSize = new PieceSize();
        private int sentBytes;
        private long sentNanos;

        Running(ShardMove move, long term, boolean isAbandoned, long nowNanos) {
            this.isAbandoned = isAbandoned;
            this.retryAtNanos = nowNanos;
            this.move = move;
            this.term = term;
        }

        boolean isWaiting() {
            return request != 0 || copying;
        }
    }

    private final NodeConfig config;
    private final Turn turn;
    private final MetadataGroup metadata;
    private final Requests requests;
    private final OwnAnswers answers;
    private final Function<GroupId, @Nullable GroupReplica> hosted;
    private final TreeMap<VShardMoves.Row, Running> running = new TreeMap<>(VShardMoves.Row.ORDER);
    private long lastRequest = Requests.NODE_ITSELF;

    // the last number of each group's steps: terms of different groups are not related
    private final Map<GroupId, Long> lastAttempts = new TreeMap<>();

    /// @param hosted finds this node's replica of a group; null if there is none
    ShardMover(
            NodeConfig config,
            Turn turn,
            MetadataGroup metadata,
            Requests requests,
            OwnAnswers answers,
            Function<GroupId, @Nullable GroupReplica> hosted) {
        this.config = config;
        this.turn = turn;
        this.metadata = metadata;
        this.requests = requests;
        this.answers = answers;
        this.hosted = hosted;
    }

    long nextDeadlineNanos() {
        long next = turn.now().nanos() + NodeCore.FOREVER_NANOS;
        for (Running one : running.values()) {
            next = one.retryAtNanos - next < 0 ? one.retryAtNanos : next;
        }
        return next;
    }

    /// Whether answers wait for [#run].
    boolean hasWork() {
        return !answers.isEmpty();
    }

    /// Takes answers, and starts every step that is due.
    void run() {
        for (OwnAnswers.Answer answer = answers.take(); answer != null; answer = answers.take()) {
            answered(answer);
        }
        MetadataView view = metadata.view();
        if (view.vshardMoves().rows().isEmpty()
                && view.vshardMoves().abandoned().isEmpty()
                && running.isEmpty()) {
            return;
        }
        update(view);
        for (Running one : List.copyOf(running.values())) {
            if (turn.now().nanos() - one.retryAtNanos >= 0) {
                if (one.copying) {
                    one.copyNanos = Math.min(2 * one.copyNanos, COPY_NANOS_MAX);
                }
                if (one.isWaiting()) {
                    // the state machine was closed, or the answer was lost with it
                    one.move.unknown(turn.now().nanos());
                }

                start(one);
            }
        }
    }

    /// Adds the moves that this node drives now, and drops the others.
    private void update(MetadataView view) {
        running.values().removeIf(one -> hasEnded(one, view.vshardMoves()));
        // group 0 of a cluster below version 4 has accepted moves during a restore
        if (!ClusterVersion.isServed(view.version()) || RestoreState.in(view.settings()) != null) {
            return;
        }
        Set<GroupId> stalled = new TreeSet<>();
        int room = MOVES_MAX;
        for (Running one : running.values()) {
            if (one.move.isStalled()) {
                stalled.add(one.move.move().target());
            } else {
                room--;
            }
        }
        long now = turn.now().nanos();
        for (VShardMoves.Row row : view.vshardMoves().rows()) {
            // a cancellation needs no room, and must not wait for the moves before it
            boolean mayBegin =
                    row.cancelling()
                            ? room > -MOVES_MAX
                            : room > 0 && !stalled.contains(row.target());
            long term = mayBegin && !running.containsKey(row) ? term(row.source()) : 0;
            if (term > 0) {
                room--;
                ShardMove move =
                        new ShardMove(row, () -> attempt(row.source(), term), config.self());
                running.put(row, new Running(move, term, /* isAbandoned= */ false, now));
            }
        }
        for (VShardMoves.Row row : view.vshardMoves().abandoned()) {
            long term =
                    room > 0 && !running.containsKey(row) && !stalled.contains(row.target())
                            ? term(row.target())
                            : 0;
            if (term > 0) {
                room--;
                running.put(
                        row,
                        new Running(
                                ShardMove.discarding(row, config.self()),
                                term,
                                /* isAbandoned= */ true,
                                now));
            }
        }
    }

    /// Whether this node no longer drives a move. Releases its copy if so, and passes on a
    /// cancellation if not.
    private boolean hasEnded(Running one, VShardMoves moves) {
        VShardMoves.Row known = one.move.move();
        if (one.isAbandoned) {
            return !moves.abandoned().contains(known) || term(known.target()) != one.term;
        }
        VShardMoves.Row row = moves.row(known.vshard());
        if (row != null && row.epoch() == known.epoch() && term(row.source()) == one.term) {
            if (row.cancelling()) {
                one.move.cancel();
            }
            return false;
        }
        CopyShard end = ShardMove.end(one.move);
        if (end != null && hosted.apply(end.group()) != null) {
            turn.emit(end);
        }
        return true;
    }

    /// The term in which this node leads a group and has applied all entries of earlier leaders; 0
    /// if it does not.
    private long term(GroupId group) {
        GroupReplica here = hosted.apply(group);
        return here != null
                        && here.works()
                        && here.raft().isLeader()
                        && here.reads().appliedTerm() == here.raft().term()
                ? here.raft().term()
                : 0;
    }

    /// Higher than all numbers of earlier leaders.
    private long attempt(GroupId group, long term) {
        return lastAttempts.merge(
                group, term << TERM_SHIFT, (last, first) -> Math.max(last + 1, first));
    }

    private void start(Running one) {
        switch (one.move.next()) {
            case Action.Copy(long number) -> {
                VShardMoves.Row row = one.move.move();
                one.copying = true;
                one.request = 0;
                one.retryAtNanos = turn.now().nanos() + one.copyNanos;
                turn.emit(
                        new CopyShard(
                                row.source(),
                                row.vshard(),
                                one.move.attempt(),
                                number,
                                pieceBytes(one),
                                new ShardedStateMachine.Move(
                                        row.source(),
                                        metadata.view().routing().epochOf(row.vshard()),
                                        row.target(),
                                        row.epoch(),
                                        metadata.view().version())));
            }
            case Action.Send(GroupId group, ShardChange change) ->
                    send(one, group, Request.Kind.SESSION_WRITE, change.encode());
            case Action.Report(var entry) ->
                    send(one, GroupId.METADATA, Request.Kind.WRITE, MetadataCodec.encode(entry));
        }
    }

    /// A request may not take up more than a part of the room for requests.
    private int pieceBytes(Running one) {
        return Math.clamp(
                config.limits().requestBytesMax() / 8, 1, one.pieceSize.bytes(running.size()));
    }

    private void send(Running one, GroupId group, Request.Kind kind, Bytes payload) {
        long id = ++lastRequest;
        one.request = id;
        one.sentBytes = payload.length();
        one.sentNanos = turn.now().nanos();
        one.copying = false;
        // the request is answered before
        one.retryAtNanos = turn.now().nanos() + 2 * REQUEST_NANOS;
        requests.accept(
                null,
                id,
                new Request.Content(
                        group,
                        kind,
                        ReadLevel.LINEARIZABLE,
                        payload,
                        Reach.FORWARD,
                        turn.now().nanos()
                                + one.move.timeoutNanos(turn.now().nanos(), REQUEST_NANOS)));
    }

    private void answered(OwnAnswers.Answer answer) {
        for (Running one : running.values()) {
            if (one.request == answer.clientId()) {
                one.request = 0;
                resize(one, answer.outcome());
                boolean goesOn = goesOn(one.move, answer.outcome());
                one.retryAtNanos = turn.now().nanos() + (goesOn ? 0 : PAUSE_NANOS);
                return;
            }
        }
    }

    private void resize(Running one, Outcome outcome) {
        if (!(outcome instanceof Outcome.Applied done)) {
            one.pieceSize.shrink();
        } else if (done.group().equals(one.move.move().target())) {
            one.pieceSize.applied(one.sentBytes, turn.now().nanos() - one.sentNanos);
        }
    }

    private boolean goesOn(ShardMove move, Outcome outcome) {
        return switch (outcome) {
            case Outcome.Applied done when !done.group().equals(GroupId.METADATA) ->
                    move.answered(
                            ShardAnswer.decode(done.result()),
                            done.at().index(),
                            done.stampMicros(),
                            turn.now().nanos());
            // the view shows the result
            case Outcome.Applied _ -> false;
            case Outcome.Rejected refusal -> {
                move.rejected(refusal, turn.now().nanos());
                yield false;
            }
            case Outcome.Unknown _ -> {
                move.unknown(turn.now().nanos());
                yield false;
            }
        };
    }

    /// The state machine has answered a [CopyShard].
    void copied(NodeInput.ShardCopied copied) {
        for (Running one : running.values()) {
            VShardMoves.Row row = one.move.move();
            if (one.copying
                    && row.vshard().equals(copied.vshard())
                    && row.source().equals(copied.group())
                    && one.move.attempt() == copied.attempt()) {
                one.copying = false;
                one.move.copied(copied);
                one.retryAtNanos = turn.now().nanos();
            }
        }
    }
}
