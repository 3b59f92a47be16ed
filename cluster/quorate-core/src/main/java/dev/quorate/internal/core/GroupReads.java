package dev.quorate.internal.core;

import dev.quorate.api.Outcome.Served;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.raft.Raft;
import dev.quorate.types.LogPosition;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The reads of one group on this node: determines which applied state may answer each, and holds a
/// read back until that state is reached.
final class GroupReads {
    /// Answers a read from the applied state.
    interface Queries {
        void query(Request request);
    }

    /// For so long after a read, further ones are expected.
    private static final long IN_USE_NANOS = 10_000_000_000L;

    /// The id of a request for the read index that is for no read.
    static final long NO_READ = 0;

    /// The leader may commit an entry only a little after this follower has stored it.
    private static final int ASKS_MAX = 3;

    private final Queries queries;
    private final Raft raft;
    private final Turn turn;
    private final ArrayDeque<Request> confirmed = new ArrayDeque<>();

    /// The bounded reads that the state machine has not answered, such as those of watches.
    private final Set<Request> watching = new HashSet<>();

    private long askedIndex;
    private int asks;
    private boolean isAsking;
    private long usedUntilNanos;
    private long appliedTerm;
    private long appliedMicros;

    GroupReads(Queries queries, Raft raft, Turn turn) {
        this.queries = queries;
        this.raft = raft;
        this.turn = turn;
        usedUntilNanos = turn.now().nanos();
    }

    /// Records the last applied entry.
    void applied(long term, long stampMicros) {
        appliedTerm = term;
        appliedMicros = stampMicros;
    }

    long appliedTerm() {
        return appliedTerm;
    }

    /// Log time of the last applied entry: everything at or below it is closed (rule R15).
    long appliedMicros() {
        return appliedMicros;
    }

    /// Answers from the state applied here, if the read level allows that.
    ///
    /// @return false if the leader or a quorum must be asked first
    boolean answersAtOnce(Request request) {
        usedUntilNanos = turn.now().nanos() + IN_USE_NANOS;
        return switch (request.level()) {
            case ReadLevel.Local() -> query(request, Served.LOCAL);
            case ReadLevel.Bounded(long maxMicros) ->
                    appliedMicros != 0
                            && turn.latestMicros() - appliedMicros <= maxMicros
                            && query(request, Served.BOUNDED);
            case ReadLevel.Linearizable _, ReadLevel.Lease _ -> false;
        };
    }

    /// The read may be answered from any state that has applied `index`.
    void ready(Request request, long index, boolean onLease) {
        request.position(new LogPosition(raft.term(), index), 0);
        request.restsOnLease(onLease ? raft.term() : 0);
        confirmed.add(request);
        release();
    }

    /// Passes every read to the state machine whose required state is applied. Called after
    /// anything that may advance that state: applied entries, an installed snapshot, a start.
    void release() {
        if (confirmed.isEmpty()) {
            return;
        }
        if (!raft.servesReads()) {
            return; // a snapshot is being restored; release() is called again at its end
        }
        while (!confirmed.isEmpty()
                && confirmed.getFirst().position().index() <= raft.appliedIndex()) {
            Request request = confirmed.removeFirst();
            boolean lease = request.level() instanceof ReadLevel.Lease;
            query(request, lease ? Served.LEASE : Served.LINEARIZABLE);
        }
    }

    /// Removes and returns the reads that wait for entries to be applied here, and that another
    /// replica may answer.
    List<Request> takeMovable() {
        if (confirmed.isEmpty()) {
            return List.of();
        }
        List<Request> movable = confirmed.stream().filter(Request::mayChangeReplica).toList();
        confirmed.removeIf(Request::mayChangeReplica);
        return movable;
    }

    /// Whether reads have asked for this replica's state lately.
    boolean isInUse() {
        return usedUntilNanos - turn.now().nanos() > 0;
    }

    void forget(Request request) {
        if (request.stage() == Request.Stage.READING) {
            confirmed.remove(request);
        }
        if (!watching.isEmpty()) {
            watching.remove(request);
        }
    }

    /// Whether this follower asks for the commit index now, because watches would otherwise learn
    /// of its last entries only with the next heartbeat.
    boolean asksForCommit() {
        long stored = raft.durableIndex();
        if (watching.isEmpty() || raft.isLeader() || stored <= raft.commitIndex()) {
            return false;
        }
        if (stored != askedIndex) {
            askedIndex = stored;
            asks = 0;
        } else if (isAsking || asks == ASKS_MAX) {
            return false;
        }
        asks++;
        isAsking = true;
        return true;
    }

    /// The leader has replied to [#asksForCommit].
    void commitKnown() {
        isAsking = false;
    }

    /// Passes the read to the state machine.
    ///
    /// @return true
    private boolean query(Request request, Served served) {
        request.settled();
        request.served(served);
        request.position(new LogPosition(appliedTerm, raft.appliedIndex()), appliedMicros);
        if (served == Served.BOUNDED) {
            watching.add(request);
        }
        queries.query(request);
        return true;
    }
}
