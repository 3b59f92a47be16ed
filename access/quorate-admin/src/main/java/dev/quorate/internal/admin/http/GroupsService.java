package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRequests.MergeTarget;
import dev.quorate.internal.admin.http.AdminRequests.MoveRange;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.node.config.IdText;
import dev.quorate.node.MembershipRefused;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;

/// The groups of data, and moves of vShards, over HTTP. [AdminAccess] decides who may use them.
public final class GroupsService implements HttpService {
    private static final Duration CONFIRM = Duration.ofSeconds(5);

    private final Quorate node;

    public GroupsService(Quorate node) {
        this.node = node;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.GROUPS.serve(rules, () -> GroupsDocument.of(node));
        AdminApi.GROUP_SPLIT.serve(rules, (request, _) -> split(request));
        AdminApi.GROUP_ABORT.serve(rules, (request, _) -> abort(request));
        AdminApi.GROUP_MERGE.serve(rules, this::merge);
        AdminApi.GROUP_TAKE.serve(rules, this::take);
        AdminApi.GROUP_CANCEL.serve(rules, this::cancel);
    }

    private static GroupId group(ServerRequest request) {
        return new GroupId(IdText.GROUP.parse(request.variable("group")));
    }

    private Done split(ServerRequest request) {
        GroupId group = group(request);
        GroupId next = node.vshards().split(group);
        return new Done(
                "Half of the vShards of %s are moving to the new group %s.".formatted(group, next));
    }

    private Done abort(ServerRequest request) {
        GroupId group = group(request);
        node.membership().cancelMove(group);
        return new Done("The move is aborted; %s returns to its earlier nodes.".formatted(group));
    }

    private Done merge(ServerRequest request, MergeTarget body) throws IOException {
        GroupId group = group(request);
        Long into = body.into();
        if (into == null) {
            throw new IOException("\"into\" must be the number of a group.");
        }
        GroupId target = new GroupId(into);
        node.vshards().merge(group, target);
        return new Done(
                "The vShards of %s are moving to %s; then %s is removed."
                        .formatted(group, target, group));
    }

    private Done take(ServerRequest request, MoveRange range) throws IOException {
        GroupId target = group(request);

        List<VShardId> vshards =
                IntStream.rangeClosed(range.begin(), range.end()).mapToObj(VShardId::new).toList();
        node.vshards().move(vshards, target);
        return new Done(
                "vShards %d to %d are moving to %s.".formatted(range.begin(), range.end(), target));
    }

    private Done cancel(ServerRequest request, MoveRange range) throws IOException {
        GroupId target = group(request);

        int first = range.begin();
        int last = range.end();
        if (!node.settings().confirm(CONFIRM)) {
            throw new MembershipRefused(
                    "No move was cancelled: group 0 does not answer. Retry later.");
        }
        long cancelled =
                node.vshards().moves().stream()
                        .filter(move -> move.to().equals(target))
                        .filter(move -> move.vshard().value() >= first)
                        .filter(move -> move.vshard().value() <= last)
                        .peek(move -> node.vshards().cancel(move.vshard()))
                        .count();
        return new Done("%d moves to %s are being cancelled.".formatted(cancelled, target));
    }
}
