package dev.quorate.internal.listener.server;

import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.client.Users;
import dev.quorate.internal.listener.handler.RequestDispatcher;
import dev.quorate.internal.listener.remote.TaggedRequest;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// Holds back the requests of one connection until the users are known to be current: when it
/// opens, before each login, and when the last confirmation is too old. Owned by the connection's
/// event loop.
final class LoginGate {
    /// Commands that change how later ones are executed.
    private static final List<String> PRECONDITIONS =
            List.of("multi", "watch", "select", "readwrite", "reset");

    /// Commands with which a client asks which node to use.
    private static final List<String> DISCOVERY =
            List.of("auth", "hello", "sentinel", "cluster", "info");

    /// The last reply to a client that protected mode refuses.
    static final Reply DENIED =
            new Reply.Failure(
                    "DENIED Quorate refuses clients of other hosts while the user default needs no"
                        + " password. Set redis.password-file on the nodes, or send `ACL SETUSER"
                        + " default >PASSWORD` from a node's own host. To give all rights to every"
                        + " host instead, set redis.protected-mode = false");

    private final Users users;
    private final ConnectionContext session;
    private final RequestDispatcher dispatcher;
    private final Executor loop;
    private final Runnable wake;
    private boolean isAdmitted;
    private boolean isWaiting;

    /// The result of the confirmation for the held request; null before it is known.
    private @Nullable Verdict verdict;

    /// What happens to a request.
    enum Verdict {
        PASS,
        WAIT,
        REFUSE
    }

    /// @param wake runs on the event loop after a wait
    LoginGate(
            RequestDispatcher dispatcher, ConnectionContext session, Executor loop, Runnable wake) {
        this.dispatcher = dispatcher;
        this.users = dispatcher.clients().users();
        this.session = session;
        this.loop = loop;
        this.wake = wake;
    }

    /// Decides whether the client needs a password. As in Redis, that depends on the moment at
    /// which it connects.
    void open() {
        // a client that is to be sent away should not wait for that twice
        if (dispatcher.whyClientsLeave().isEmpty()) {
            confirm(/* isForRequest= */ false);
        }
    }

    /// Whether a confirmation is under way.
    boolean isWaiting() {
        return isWaiting;
    }

    /// Decides on the next request. After [Verdict#WAIT] it must be called with the same one.
    Verdict check(List<Bytes> request) {
        if (!isWaiting && verdict == null) {
            if (!dispatcher.whyClientsLeave().isEmpty() && asksForRoutes(request)) {
                return Verdict.REFUSE;
            }
            if (isAdmitted && users.isRecent() && !isLogin(request)) {
                return Verdict.PASS;
            }
            confirm(/* isForRequest= */ true);
        }
        Verdict known = verdict;
        if (known == null) {
            return Verdict.WAIT;
        }
        verdict = null;
        return is(request, "ping") || is(request, "quit") ? Verdict.PASS : known;
    }

    /// Whether protected mode refuses the client. Before the users are confirmed, they may only
    /// seem to be open, as on a node that has just started.
    boolean isDenied() {
        return isAdmitted && session.isDenied();
    }

    /// The reply to a refused request. If later commands depend on it, the connection is closed:
    /// otherwise they would run outside their transaction, or in another database.
    Plan refusal(List<Bytes> request) {
        session.begin();
        String cause = dispatcher.whyClientsLeave();
        if (!cause.isEmpty() && DISCOVERY.stream().anyMatch(command -> is(request, command))) {
            // after any other error, some clients do not ask the next node
            return new Plan.FinalAnswer(
                    new Reply.Failure("LOADING " + cause + "; try another node"));
        }
        // clients ignore errors of CLIENT at the start, and Quorate's client fails over anyway
        boolean isEvicted =
                dispatcher.endsUnservedConnections()
                        && !is(request, "client")
                        && !TaggedRequest.isRemote(request);
        boolean isFinal =
                isEvicted
                        || session.transaction().isOpen()
                        || PRECONDITIONS.stream().anyMatch(command -> is(request, command));
        Reply.AnyError unconfirmed = users.unconfirmed();
        Reply refusal =
                TaggedRequest.isRemote(request)
                        ? new Reply.Failure(
                                unconfirmed.text().replaceFirst("CLUSTERDOWN", "TRYAGAIN"))
                        : unconfirmed;
        return isFinal ? new Plan.FinalAnswer(refusal) : new Plan.Answer(refusal);
    }

    private void confirm(boolean isForRequest) {
        CompletableFuture<Boolean> confirmation = users.confirm();
        if (confirmation.isDone()) {
            ended(confirmation.join(), isForRequest);
            return;
        }
        isWaiting = true;
        // fails only if the server is closed
        var _ =
                confirmation.thenAcceptAsync(
                        isCurrent -> {
                            ended(isCurrent, isForRequest);
                            wake.run();
                        },
                        loop);
    }

    private void ended(boolean isCurrent, boolean isForRequest) {
        isWaiting = false;
        if (isCurrent && !isAdmitted) {
            isAdmitted = true;
            session.admit();
        }
        if (isForRequest) {
            verdict = isCurrent ? Verdict.PASS : Verdict.REFUSE;
        }
    }

    /// The reply of a node that is cut off would lead the client back to that node.
    private boolean asksForRoutes(List<Bytes> request) {
        return switch (dispatcher.role()) {
            case PLAIN -> is(request, "sentinel");
            case CLUSTER ->
                    is(request, "cluster")
                            && request.size() == 2
                            && List.of("slots", "shards")
                                    .contains(CommandSpec.lower(request.get(1)));
            case REPLICA -> false;
        };
    }

    private static boolean isLogin(List<Bytes> request) {
        return is(request, "auth")
                || is(request, "reset")
                || (is(request, "hello") && request.size() > 2);
    }

    /// Compares without allocation: this runs for every command.
    private static boolean is(List<Bytes> request, String command) {
        Bytes name = request.getFirst();
        boolean isEqual = name.length() == command.length();
        for (int i = 0; isEqual && i < name.length(); i++) {
            isEqual = Character.toLowerCase(name.at(i)) == command.charAt(i);
        }
        return isEqual;
    }
}
