package dev.quorate.internal.backups.export;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.node.BackupCut;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.GroupQuery;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/// Sends each [ExportRequest] to the replica that keeps the export: this node's, or the leader's if
/// this node has none. Methods block, and throw [BackupCut.Failed] if a group does not reply.
///
/// @param isStore whether the machines answer these requests themselves, in place of their lanes
record ExportCalls(
        BackupCut state,
        Function<GroupId, ReplicatedGroup> groups,
        Scheduler scheduler,
        BooleanSupplier isStore) {
    private static final Duration REQUEST = Duration.ofSeconds(10);

    /// Releases what these groups keep under a number: a state or recorded changes.
    void end(long number, List<GroupId> keepers) {
        keepers.stream()
                .distinct()
                .map(group -> send(group, new ExportRequest.End(number), ReadLevel.LOCAL))
                .toList()
                .forEach(scheduler::join);
    }

    ExportRequest.Page read(GroupId group, ExportRequest.Read request) {
        ExportRequest.Page page =
                decoded(group, send(group, request, ReadLevel.LOCAL), ExportRequest.Page::decode);
        if (!page.isKnown()) {
            throw new BackupCut.Failed(
                    group
                            + " does not have the state of that moment any more, since a node has"
                            + " restarted or another one leads it: take the backup again");
        }
        return page;
    }

    /// Asks some groups side by side.
    <T> Map<GroupId, T> ask(Map<GroupId, ExportRequest> requests, Function<Bytes, T> decoder) {
        Map<GroupId, CompletableFuture<Outcome>> sent = new TreeMap<>();
        requests.forEach(
                (group, request) -> sent.put(group, send(group, request, ReadLevel.LINEARIZABLE)));
        Map<GroupId, T> replies = new TreeMap<>();
        sent.forEach((group, reply) -> replies.put(group, decoded(group, reply, decoder)));
        return replies;
    }

    private CompletableFuture<Outcome> send(GroupId group, ExportRequest request, ReadLevel level) {
        return groups.apply(group)
                .askInternal(
                        isStore.getAsBoolean()
                                ? new GroupQuery.Application(request.encode())
                                : new GroupQuery.Export(request),
                        level,
                        REQUEST,
                        Reach.HERE);
    }

    private <T> T decoded(
            GroupId group, CompletableFuture<Outcome> reply, Function<Bytes, T> decoder) {
        Bytes result =
                switch (scheduler.join(reply)) {
                    case Outcome.Applied applied -> applied.result();
                    case Outcome.Rejected refused
                            when refused.code() == Outcome.Code.QUERY_FAILED ->
                            throw new BackupFailed(refused.sentence());
                    case Outcome.Rejected refused ->
                            throw new BackupCut.Failed(
                                    group + " did not answer: " + refused.sentence());
                    case Outcome.Unknown(String sentence) ->
                            throw new BackupCut.Failed(group + " did not answer: " + sentence);
                };
        try {
            return decoder.apply(result);
        } catch (IllegalArgumentException _) {
            throw new BackupCut.Failed(
                    group + " cannot be backed up: a node runs an older build, or another program");
        }
    }
}
