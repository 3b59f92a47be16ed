package dev.quorate.internal.recovery;

import dev.quorate.internal.transaction.Attempt;
import dev.quorate.internal.transaction.Grant;
import dev.quorate.internal.transaction.GrantId;
import dev.quorate.internal.transaction.LockTable;
import dev.quorate.internal.transaction.TransactionEntry;
import dev.quorate.internal.transaction.TransactionEntry.Commit;
import dev.quorate.internal.transaction.TransactionEntry.Finish;
import dev.quorate.recovery.LockFinding;
import dev.quorate.recovery.LockFinding.Ending;
import dev.quorate.recovery.VShardFinding;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

/// Ends all grants and open commits by ordinary entries at the end of the groups' logs, so that
/// [OwnerRepair] can give vShards away (rule R32).
///
/// No coordinator runs, so a transaction without an open commit will never get one. If all groups
/// are whole, the result is that which their leaders would reach.
final class LockRepair {
    private static final int CLOSE_MAX = 4096;

    private record Part(Attempt attempt, Finish finish) {}

    private final Map<GroupId, LockTable> tables;
    private final Predicate<GroupId> isWhole;
    private final Predicate<VShardId> isWholeHome;
    private final Map<GrantId, Part> committed = new LinkedHashMap<>();
    private final List<LockFinding> findings = new ArrayList<>();

    /// @param isWhole whether a group has all its committed entries
    /// @param isWholeHome the same for the last owner of a vShard
    LockRepair(
            Map<GroupId, LockTable> tables,
            Predicate<GroupId> isWhole,
            Predicate<VShardId> isWholeHome) {
        this.tables = tables;
        this.isWhole = isWhole;
        this.isWholeHome = isWholeHome;
    }

    /// @param log appends an entry to a group, and applies it
    List<LockFinding> run(BiConsumer<GroupId, TransactionEntry> log) {
        tables.forEach((group, table) -> {
            List<Long> attempts = new ArrayList<>();
            for (Commit open : table.openCommits()) {
                attempts.add(open.attempt().id());
                open.parts()
                        .forEach(part ->
                                committed.put(part.grant(), new Part(open.attempt(), part)));
            }
            attempts.stream()
                    .gather(Gatherers.windowFixed(CLOSE_MAX))
                    .forEach(some -> log.accept(group, new TransactionEntry.Close(some)));
        });
        tables.forEach((group, table) -> {
            for (Grant grant : List.copyOf(table.grants())) {
                log.accept(group, end(group, grant, table.stagesOf(grant).size()));
            }
        });
        // these grants were finished before, or are lost
        committed.forEach((id, part) ->
                findings.add(
                        new LockFinding(
                                part.attempt().id(),
                                id.group(),
                                SlotSet.NONE,
                                part.finish().timeMicros(),
                                isWhole.test(id.group()) ? Ending.COMPLETED : Ending.UNCONFIRMED)));
        return findings;
    }

    private Finish end(GroupId group, Grant grant, int stages) {
        Attempt attempt = grant.attempt();
        Part part = committed.remove(grant.id(group));
        Ending ending;
        if (part != null) {
            ending = part.finish().isCompleteWith(stages) ? Ending.COMPLETED : Ending.UNCONFIRMED;
        } else {
            // a group that has lost its Finish holds a grant whose commit is closed
            boolean isCertain = isWhole.test(group) && isWholeHome.test(attempt.home());
            ending = isCertain || !attempt.writes() ? Ending.RELEASED : Ending.DECISION_LOST;
        }
        findings.add(
                new LockFinding(attempt.id(), group, grant.slots(), grant.stampMicros(), ending));
        return part == null ? new Finish(grant.id(group)) : part.finish();
    }

    /// The log time up to which a group has the writes of all transactions to a vShard, as far as
    /// its grants show.
    long certainMicros(GroupId group, VShardId vshard) {
        SlotSet slots = SlotSet.ofVShards(List.of(vshard));
        return findings.stream()
                .filter(one ->
                        one.ending().mayBePartial()
                                && one.group().equals(group)
                                && one.slots().intersects(slots))
                .mapToLong(one -> one.micros() - 1)
                .min()
                .orElse(VShardFinding.COMPLETE);
    }
}
