package dev.quorate.internal.listener.remote;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.listener.topology.Topology;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.remote.RemoteCoordination;
import dev.quorate.internal.remote.RemoteData;
import dev.quorate.internal.remote.RemoteError;
import dev.quorate.internal.remote.RemoteEvent;
import dev.quorate.node.Watch;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Encodes the results and errors of commands `Q.*`.
public final class RemoteReplies {
    /// The first element of `Q.INFO`.
    private static final int PROTOCOL = 3;

    private RemoteReplies() {}

    /// The error reply for any failure of a call.
    public static Reply.AnyError error(Throwable failure) {
        RemoteError error = RemoteError.of(failure);
        String text = error.code() + " " + error.getMessage();
        return switch (error.code()) {
            case UNKNOWN -> new Reply.Unserved(Reply.Unserved.Cause.UNKNOWN, text);
            default -> new Reply.Failure(text);
        };
    }

    /// Whether a reply is the result of a message, and not only of one attempt.
    public static boolean isResult(Reply reply) {
        return !(reply instanceof Reply.AnyError error)
                || error.text().startsWith(RemoteError.Code.REFUSED + " ")
                || error.text().startsWith(RemoteError.Code.FAILED + " ");
    }

    /// The reply to a call. Cancelling it cancels the call.
    static <T extends @Nullable Object> CompletableFuture<Reply> of(
            CompletableFuture<T> call, Function<T, Reply> encode) {
        CompletableFuture<Reply> reply =
                call.handle(
                        (value, failure) -> failure == null ? encode.apply(value) : error(failure));
        var _ =
                reply.whenComplete((_, _) -> {
                    if (reply.isCancelled()) {
                        call.cancel(false);
                    }
                });
        return reply;
    }

    /// @param isBrief whether each leader has only its first range
    static Reply info(
            Topology topology,
            ListenerRole role,
            long logMicros,
            ServedCluster cluster,
            boolean isBrief) {
        Set<Object> listed = new HashSet<>();
        List<Reply> slots = new ArrayList<>();
        if (role != ListenerRole.PLAIN) {
            for (Topology.Range range : topology.ranges()) {
                if (isBrief && !listed.add(range.master().id())) {
                    continue;
                }
                slots.add(
                        Reply.list(
                                new Reply.Int(range.first()),
                                new Reply.Int(range.last()),
                                Reply.text(
                                        String.valueOf(
                                                portOf(range.master(), topology, role)
                                                        .address()))));
            }
        }
        return Reply.list(
                new Reply.Int(PROTOCOL),
                Reply.text(topology.view().cluster().toString()),
                new Reply.Int(logMicros),
                new Reply.Sequence(slots),
                Reply.text(cluster.isNew() ? "NEW" : cluster.role().name()),
                Reply.text(cluster.source()));
    }

    /// A leader's port with this role. If it has none, this node forwards to it.
    private static Topology.Node portOf(
            Topology.Node leader, Topology topology, ListenerRole role) {
        if (role == ListenerRole.CLUSTER) {
            return leader;
        }
        return topology.nodes().stream()
                .filter(node -> node.onlyReads() && node.id().equals(leader.id()))
                .findFirst()
                .orElseGet(() -> topology.self(role));
    }

    static Reply position(Watch.Position position) {
        return Reply.text(position.epoch() + "-" + position.index());
    }

    static Reply bulks(List<Bytes> replies) {
        return new Reply.Sequence(replies.stream().<Reply>map(Reply.Bulk::new).toList());
    }

    static Reply changes(RemoteData.Changes changes) {
        return Reply.list(
                position(changes.position()),
                new Reply.Sequence(changes.events().stream().map(RemoteReplies::event).toList()));
    }

    private static Reply event(RemoteEvent event) {
        return Reply.list(
                Reply.text(event.kind().name().toLowerCase(Locale.ROOT)),
                new Reply.Int(event.logMicros()),
                Reply.text(event.message()),
                new Reply.Bulk(event.json()),
                new Reply.Bulk(event.reply()));
    }

    static Reply session(RemoteCoordination.OpenedSession opened) {
        return Reply.list(new Reply.Int(opened.session()), new Reply.Int(opened.remainingMillis()));
    }

    static Reply claim(RemoteCoordination.ClaimState claim) {
        return Reply.list(new Reply.Int(claim.token()), flag(claim.isFirst()));
    }

    static Reply members(RemoteCoordination.Claimants members) {
        List<Reply> claims = new ArrayList<>();
        for (RemoteCoordination.Claimant one : members.claims()) {
            claims.add(
                    Reply.list(
                            new Reply.Int(one.token()),
                            Reply.text(one.owner()),
                            Reply.text(one.value())));
        }
        return Reply.list(new Reply.Int(members.version()), new Reply.Sequence(claims));
    }

    static Reply settings(RemoteCoordination.Versioned<SortedMap<String, String>> settings) {
        List<Reply> pairs = new ArrayList<>();
        settings.value()
                .forEach((name, value) ->
                        pairs.add(Reply.list(Reply.text(name), Reply.text(value))));
        return Reply.list(new Reply.Int(settings.version()), new Reply.Sequence(pairs));
    }

    static Reply token(OptionalLong token) {
        return token.isPresent() ? new Reply.Int(token.getAsLong()) : Reply.NIL;
    }

    static Reply flag(boolean isSet) {
        return new Reply.Int(isSet ? 1 : 0);
    }
}
