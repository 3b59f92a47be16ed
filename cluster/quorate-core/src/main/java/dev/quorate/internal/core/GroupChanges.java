package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Membership changes and leadership transfers that were requested on this node and are not
/// complete yet.
final class GroupChanges {
    /// The requested result of a membership change.
    record Wanted(Request request, List<Member> voters, List<Member> learners) {
        boolean isMetBy(Configuration configuration) {
            return !configuration.isJoint()
                    && same(voters, configuration.voters())
                    && same(learners, configuration.learners());
        }

        private static boolean same(List<Member> some, List<Member> others) {
            return new LinkedHashSet<>(some).equals(new LinkedHashSet<>(others));
        }
    }

    private record Transfer(Request request, @Nullable NodeId target) {}

    private final List<Wanted> changes = new ArrayList<>();
    private final List<Transfer> transfers = new ArrayList<>();

    /// The outcome of an abandoned transfer.
    static Outcome notElected(String target) {
        return new Outcome.Rejected(
                Outcome.Code.TIMEOUT,
                Outcome.Retry.LATER,
                /* leader= */ null,
                target + " was not elected in time; this node remains leader");
    }

    void change(Wanted wanted) {
        changes.add(wanted);
    }

    void transfer(Request request, @Nullable NodeId target) {
        transfers.add(new Transfer(request, target));
    }

    /// Removes and returns the changes that are complete with this committed configuration.
    List<Request> completedBy(Configuration configuration) {
        List<Request> done = new ArrayList<>();
        changes.removeIf(wanted -> wanted.isMetBy(configuration) && done.add(wanted.request()));
        return done;
    }

    /// Removes and returns the transfers that are complete now that this node is the leader.
    List<Request> completedBy(NodeId leader) {
        List<Request> done = new ArrayList<>();
        transfers.removeIf(transfer ->
                (transfer.target() == null || transfer.target().equals(leader))
                        && done.add(transfer.request()));
        return done;
    }

    /// Removes and returns all transfers, because the hand-over was abandoned.
    List<Request> abandoned() {
        List<Request> failed = new ArrayList<>();
        transfers.forEach(transfer -> failed.add(transfer.request()));
        transfers.clear();
        return failed;
    }

    void forget(Request request) {
        changes.removeIf(wanted -> wanted.request() == request);
        transfers.removeIf(transfer -> transfer.request() == request);
    }
}
