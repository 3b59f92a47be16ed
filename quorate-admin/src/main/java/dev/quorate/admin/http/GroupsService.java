package dev.quorate.admin.http;

import dev.quorate.admin.http.SecurityDocument.Done;
import dev.quorate.node.Quorate;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import io.helidon.http.Status;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.HttpService;
import io.helidon.webserver.http.ServerRequest;
import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// The groups of data, and moves of vShards, over HTTP. [AdminAccess] decides who may use them.
///
/// ```text
/// GET  /v1/groups
/// POST /v1/groups/GROUP/split      POST …/abort
/// POST /v1/groups/GROUP/merge {"into": 2}
/// POST /v1/groups/GROUP/take {"first": 5, "last": 20}      POST …/cancel {"first", "last"}
/// ```
public final class GroupsService implements HttpService {
    /// Path prefix of the service.
    static final String PATH = "/v1/groups";

    private final Quorate node;

    public GroupsService(Quorate node) {
        this.node = node;
    }

    /// A range of vShards.
    record Range(@Nullable Integer first, @Nullable Integer last) {
        int begin() throws IOException {
            if (first == null || first < 0 || first >= VShardId.COUNT) {
                throw new IOException("\"first\" must be a vShard, 0 to 1023.");
            }
            return first;
        }

        int end() throws IOException {
            int end = last == null ? begin() : last;
            if (end < begin() || end >= VShardId.COUNT) {
                throw new IOException("\"last\" must be a vShard, from \"first\" to 1023.");
            }
            return end;
        }
    }

    @Override
    public void routing(HttpRules rules) {
        rules.get(
                        "/",
                        (_, response) ->
                                ChangeHandler.send(
                                        response, Status.OK_200, GroupsDocument.of(node)))
                .post("/{group}/split", new ChangeHandler((request, _) -> split(request)))
                .post("/{group}/abort", new ChangeHandler((request, _) -> abort(request)))
                .post("/{group}/merge", new ChangeHandler(this::merge))
                .post("/{group}/take", new ChangeHandler(this::take))
                .post("/{group}/cancel", new ChangeHandler(this::cancel));
    }

    private static GroupId group(ServerRequest request) {
        return new GroupId(Long.parseLong(request.path().pathParameters().get("group")));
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

    /// The group that gets the vShards of another one.
    record Merge(@Nullable Long into) {}

    private Done merge(ServerRequest request, String body) throws IOException {
        GroupId group = group(request);
        Long into = ReportJson.read(body, Merge.class).into();
        if (into == null) {
            throw new IOException("\"into\" must be the number of a group.");
        }
        GroupId target = new GroupId(into);
        node.vshards().merge(group, target);
        return new Done(
                "The vShards of %s are moving to %s; then %s is removed."
                        .formatted(group, target, group));
    }

    private Done take(ServerRequest request, String body) throws IOException {
        GroupId target = group(request);
        Range range = ReportJson.read(body, Range.class);
        List<VShardId> vshards =
                IntStream.rangeClosed(range.begin(), range.end()).mapToObj(VShardId::new).toList();
        node.vshards().move(vshards, target);
        return new Done(
                "vShards %d to %d are moving to %s.".formatted(range.begin(), range.end(), target));
    }

    private Done cancel(ServerRequest request, String body) throws IOException {
        GroupId target = group(request);
        Range range = ReportJson.read(body, Range.class);
        int first = range.begin();
        int last = range.end();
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
