package dev.quorate.internal.raft;

import dev.quorate.types.Member;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads that wait until a quorum has confirmed the leader (thesis §6.4). All reads of a turn share
/// a round of confirmations. Rounds are numbered, so that an old answer releases no read.
final class Reads {
    /// A read in progress.
    ///
    /// @param key id of the request on the node that received it
    /// @param follower the replica that asked for the read index; null for a request to this node
    record PendingRead(long key, @Nullable Member follower) {}

    /// The reads that are released when this round is confirmed.
    private record Round(long number, long readIndex, List<PendingRead> reads) {}

    private final ArrayList<PendingRead> waiting = new ArrayList<>();
    private final ArrayDeque<Round> rounds = new ArrayDeque<>();

    void add(PendingRead read) {
        waiting.add(read);
    }

    boolean isEmpty() {
        return waiting.isEmpty() && rounds.isEmpty();
    }

    /// Whether reads wait for the answers to a round.
    boolean awaitsRound() {
        return !rounds.isEmpty();
    }

    /// Whether reads wait for a new round.
    boolean needRound() {
        return !waiting.isEmpty();
    }

    /// Assigns all waiting reads to a round.
    ///
    /// @param readIndex the current commit index, up to which the reads must have applied
    void started(long number, long readIndex) {
        rounds.add(new Round(number, readIndex, List.copyOf(waiting)));
        waiting.clear();
    }

    /// Releases the reads of all rounds that a quorum has answered.
    void release(long term, long confirmedRound, Effects out) {
        while (!rounds.isEmpty() && confirmedRound >= rounds.getFirst().number()) {
            Round confirmed = rounds.removeFirst();
            for (PendingRead read : confirmed.reads()) {
                ready(term, read, confirmed.readIndex(), /* lease= */ false, out);
            }
        }
    }

    /// Reports the index up to which a read must have applied.
    static void ready(long term, PendingRead read, long index, boolean lease, Effects out) {
        Member follower = read.follower();
        out.emit(
                follower == null
                        ? new RaftEffect.ReadReady(read.key(), index, lease)
                        : new RaftEffect.Send(
                                follower, new RaftMessage.ReadIndexReply(term, read.key(), index)));
    }

    /// Rejects all reads, because this replica is no longer the leader. Followers are not informed:
    /// they reject their reads when they learn of another leader or term.
    void fail(Effects out) {
        for (Round round : rounds) {
            round.reads().forEach(read -> refuse(read, out));
        }
        waiting.forEach(read -> refuse(read, out));
        rounds.clear();
        waiting.clear();
    }

    private static void refuse(PendingRead read, Effects out) {
        if (read.follower() == null) {
            out.emit(
                    new RaftEffect.Rejected(
                            read.key(), RaftEffect.Reason.NOT_LEADER, /* leader= */ null));
        }
    }
}
