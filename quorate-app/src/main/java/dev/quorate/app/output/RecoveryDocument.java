package dev.quorate.app.output;

import dev.quorate.internal.recovery.SurvivingReplica;
import dev.quorate.node.recovery.ClusterRecovery;
import dev.quorate.recovery.GroupFinding;
import dev.quorate.recovery.LockFinding;
import dev.quorate.recovery.RecoveryDecision;
import dev.quorate.recovery.VShardFinding;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// What `quorate recover` has found.
///
/// @param needed whether a group cannot elect a leader any more
/// @param lost nodes without a directory, which the recovery removes for ever
/// @param vshards all vShards, grouped by what they hold afterwards
/// @param transactionsMayBePartial whether one may have its writes in only some of its groups
/// @param locks the surviving grants, and the parts of open commits
public record RecoveryDocument(
        boolean needed,
        List<Long> lost,
        List<Group> groups,
        List<Content> vshards,
        boolean transactionsMayBePartial,
        List<EndedLock> locks) {
    private static final int LISTED_MAX = 16;

    /// vShards with the same result.
    ///
    /// @param group their owner afterwards
    /// @param complete whether no acknowledged write is missing
    /// @param certainUntil if some may be: all up to this log time are there; null if none is
    ///   certain
    /// @param copiedFrom the node whose copy in another group is used; null for none
    record Content(
            List<Integer> ids,
            long group,
            boolean complete,
            @Nullable String certainUntil,
            @Nullable Long copiedFrom) {}

    /// The part of an unfinished transaction in one group.
    ///
    /// @param slots empty if the group has no grant
    /// @param ending `completed`, `released`, `decision lost` or `unconfirmed`
    record EndedLock(
            String transaction, long group, String slots, @Nullable String time, String ending) {
        static EndedLock of(LockFinding found) {
            return new EndedLock(
                    HexFormat.of().toHexDigits(found.attempt()),
                    found.group().value(),
                    found.slots().toString(),
                    RecoveryDocument.time(found.micros()),
                    found.ending().name().toLowerCase(Locale.ROOT).replace('_', ' '));
        }
    }

    /// One group.
    ///
    /// @param node whose replica continues the group; null for none
    /// @param term term of the last entry of its log
    /// @param index index of that entry
    /// @param certainIndex all entries up to this one are certainly there
    /// @param certainUntil log time of that entry; null if unknown
    /// @param lastWritten log time of the last entry, which may not be committed; null for none
    public record Group(
            long id,
            String state,
            @Nullable Long node,
            long term,
            long index,
            long certainIndex,
            @Nullable String certainUntil,
            @Nullable String lastWritten) {}

    public static RecoveryDocument of(ClusterRecovery recovery) {
        List<Group> groups = new ArrayList<>();
        for (GroupFinding finding : recovery.plan().findings()) {
            SurvivingReplica best = finding.best();
            long micros = recovery.certainMicros(finding);
            groups.add(
                    new Group(
                            finding.group().value(),
                            finding.state().name().toLowerCase(Locale.ROOT),
                            best == null ? null : best.node().value(),
                            best == null ? 0 : best.last().term(),
                            best == null ? 0 : best.last().index(),
                            finding.certainIndex(),
                            time(micros),
                            best == null ? null : time(best.stored().log().lastStampMicros())));
        }
        RecoveryDecision decision = recovery.decision();
        return new RecoveryDocument(
                decision.isNeeded() && !recovery.isBegun(),
                recovery.plan().lost().stream().map(NodeId::value).toList(),
                groups,
                contents(decision.vshards()),
                decision.mayHavePartialTransactions(),
                decision.locks().stream()
                        .sorted(Comparator.comparing(LockFinding::ending).reversed())
                        .map(EndedLock::of)
                        .toList());
    }

    private static List<Content> contents(List<VShardFinding> findings) {
        Map<VShardFinding, Content> equal = new LinkedHashMap<>();
        for (VShardFinding found : findings) {
            long micros = found.certainMicros();
            boolean isComplete = micros == VShardFinding.COMPLETE;
            NodeId from = found.copiedFrom();
            equal.computeIfAbsent(
                            new VShardFinding(new VShardId(0), found.group(), micros, from),
                            _ ->
                                    new Content(
                                            new ArrayList<>(),
                                            found.group().value(),
                                            isComplete,
                                            isComplete ? null : time(micros),
                                            from == null ? null : from.value()))
                    .ids()
                    .add(found.vshard().value());
        }
        return equal.values().stream().sorted(Comparator.comparingLong(Content::group)).toList();
    }

    private static @Nullable String time(long micros) {
        return micros == 0 ? null : Instant.ofEpochMilli(micros / 1000).toString();
    }

    /// The document as text.
    public String table() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("GROUP", "STATE", "CONTINUES ON", "LAST ENTRY", "MAY BE MISSING"));
        for (Group group : groups) {
            rows.add(
                    List.of(
                            group.id() == 0 ? "0 (metadata)" : Long.toString(group.id()),
                            group.state(),
                            group.node() == null ? "-" : "node " + group.node(),
                            group.term() + "/" + group.index(),
                            missing(group)));
        }
        return groups.isEmpty()
                ? ""
                : SecurityTables.table(rows) + (needed ? "\n" + vshardTable() + lockTable() : "");
    }

    /// Whether the latest changes of group 0 may be missing, which include those of users.
    public boolean mayLackMetadata() {
        // an interrupted recovery has no findings
        return groups.stream()
                .noneMatch(group -> group.id() == 0 && missing(group).equals("nothing"));
    }

    private String lockTable() {
        if (!transactionsMayBePartial) {
            return "";
        }
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("TRANSACTION", "GROUP", "TIME", "ENDING", "SLOTS"));
        locks.stream()
                .limit(LISTED_MAX)
                .forEach(one ->
                        rows.add(
                                List.of(
                                        one.transaction(),
                                        Long.toString(one.group()),
                                        Objects.requireNonNullElse(one.time(), "-"),
                                        one.ending(),
                                        one.slots().isEmpty() ? "-" : one.slots())));
        int more = locks.size() - LISTED_MAX;
        return "\n"
                + "Transactions across groups may be partial where writes may be missing: check"
                + " the data that they change. Messages between entities may be lost or repeated"
                + " there. All locks end.\n"
                + (locks.isEmpty() ? "" : "\n" + SecurityTables.table(rows))
                + (more > 0 ? "and " + more + " more (-o json)\n" : "");
    }

    /// A vShard that has moved may lack more, or less, than the log of its group.
    private String vshardTable() {
        List<List<String>> rows = new ArrayList<>();
        rows.add(List.of("OWNER", "DATA FROM", "MAY BE MISSING", "VSHARDS"));
        for (Content content : vshards) {
            String missing =
                    content.certainUntil() == null
                            ? "everything"
                            : "writes after " + content.certainUntil();
            String ids =
                    content.ids().stream()
                            .limit(LISTED_MAX)
                            .map(String::valueOf)
                            .collect(Collectors.joining(","));
            int more = content.ids().size() - LISTED_MAX;
            rows.add(
                    List.of(
                            "group " + content.group(),
                            content.copiedFrom() == null
                                    ? "its log"
                                    : "a copy on node " + content.copiedFrom(),
                            content.complete() ? "nothing" : missing,
                            more > 0 ? ids + " and " + more + " more (-o json)" : ids));
        }
        return SecurityTables.table(rows);
    }

    private static String missing(Group group) {
        return switch (group.state()) {
            case "available", "whole" -> "nothing";
            case "incomplete" ->
                    group.certainUntil() == null
                            ? "writes near or after "
                                    + Objects.requireNonNullElse(
                                            group.lastWritten(), "the founding")
                            : "writes after " + group.certainUntil();
            default -> "everything";
        };
    }
}
