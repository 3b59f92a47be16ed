package dev.quorate.internal.listener.remote;

import dev.quorate.internal.listener.remote.RemoteCommand.Effect;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.remote.RemoteCoordination;
import dev.quorate.internal.remote.RemoteCoordination.ClaimKind;
import dev.quorate.internal.remote.RemoteError;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Parses one command for sessions, claims, timed locks, sequences or settings.
final class ClaimCommands {
    private static final Duration LIFETIME = Duration.ofSeconds(15);
    private static final long LIFETIME_MILLIS_MIN = 5_000;
    private static final long LIFETIME_MILLIS_MAX = 300_000;

    /// 100 years: the time has a number of nanoseconds.
    private static final long HOLD_MILLIS_MAX = Duration.ofDays(36_500).toMillis();

    private final @Nullable RemoteCoordination coordination;
    private final CallerRights caller;
    private final RemoteArguments arguments;
    private Duration wait = Duration.ZERO;
    private String value = "";
    private long knownVersion;

    ClaimCommands(
            @Nullable RemoteCoordination coordination,
            CallerRights caller,
            RemoteArguments arguments) {
        this.coordination = coordination;
        this.caller = caller;
        this.arguments = arguments;
    }

    RemoteCommand session() {
        return switch (arguments.choice("the subcommand", "OPEN", "RENEW", "CLOSE")) {
            case "OPEN" -> {
                Duration lifetime =
                        arguments.hasMore()
                                ? arguments.millis(
                                        arguments.option("TTL"),
                                        LIFETIME_MILLIS_MIN,
                                        LIFETIME_MILLIS_MAX)
                                : LIFETIME;
                yield writing(node -> node.open(caller, lifetime), RemoteReplies::session);
            }
            case "RENEW" -> {
                long session = sessionNumber();
                boolean isUrgent = arguments.hasMore() && arguments.option("NOW").equals("NOW");
                yield command(
                        Effect.WRITE,
                        !isUrgent,
                        node -> node.renew(caller, session, isUrgent),
                        Reply.Int::new);
            }
            default -> {
                long session = sessionNumber();
                yield writing(node -> node.close(caller, session), _ -> Reply.OK);
            }
        };
    }

    RemoteCommand claim() {
        long session = sessionNumber();
        long number = claimNumber();
        ClaimKind kind = kind();
        String name = arguments.text("the name");
        options("VALUE", "TIMEOUT");
        return command(
                Effect.WRITE,
                wait.isPositive(),
                node -> node.claim(caller, session, number, kind, name, value, wait),
                RemoteReplies::claim);
    }

    RemoteCommand await() {
        long session = sessionNumber();
        long number = claimNumber();
        wait = RemoteArguments.TIMEOUT;
        options("TIMEOUT");
        return command(
                Effect.READ,
                true,
                node -> node.await(caller, session, number, wait),
                RemoteReplies::claim);
    }

    RemoteCommand release() {
        long session = sessionNumber();
        long number = claimNumber();
        return writing(node -> node.release(caller, session, number), _ -> Reply.OK);
    }

    RemoteCommand members() {
        ClaimKind kind = kind();
        String name = arguments.text("the name");
        wait = RemoteArguments.TIMEOUT;
        options("AFTER", "TIMEOUT");
        return command(
                Effect.READ,
                knownVersion != 0,
                node -> node.members(kind, name, knownVersion, wait),
                RemoteReplies::members);
    }

    RemoteCommand hold() {
        String name = arguments.text("the name");
        String holder = arguments.text("the holder");
        Duration time = arguments.millis("the time", 1, HOLD_MILLIS_MAX);
        long expiryMicros = arguments.hasMore() ? expiry() : Long.MAX_VALUE;
        return writing(
                node -> node.hold(caller, name, holder, time, expiryMicros), RemoteReplies::token);
    }

    private long expiry() {
        var _ = arguments.option("EXPIRY");
        return arguments.number("the expiry", 0);
    }

    RemoteCommand keep() {
        String name = arguments.text("the name");
        String holder = arguments.text("the holder");
        long number = arguments.number("the number", 0);
        Duration time = arguments.millis("the time", 0, HOLD_MILLIS_MAX);
        return writing(node -> node.keep(caller, name, holder, number, time), RemoteReplies::flag);
    }

    RemoteCommand next() {
        String sequence = arguments.text("the sequence");
        long count = arguments.hasMore() ? arguments.number("the count", 1) : 1;
        return writing(node -> node.next(caller, sequence, count), Reply.Int::new);
    }

    RemoteCommand drop() {
        String sequence = arguments.text("the sequence");
        return writing(node -> node.drop(caller, sequence), _ -> Reply.OK);
    }

    RemoteCommand tryLock() {
        long session = sessionNumber();
        long number = claimNumber();
        String name = arguments.text("the name");
        return writing(
                node -> node.tryLock(caller, session, number, name),
                state -> state.map(RemoteReplies::claim).orElse(Reply.NIL));
    }

    RemoteCommand getSetting() {
        String name = arguments.text("the name");
        return command(
                Effect.READ,
                false,
                node -> node.setting(caller, name),
                one -> Reply.list(new Reply.Int(one.version()), Reply.text(one.value())));
    }

    RemoteCommand putSetting() {
        String name = arguments.text("the name");
        String next = arguments.content("the value").toUtf8();
        long version = arguments.number("the version", 0);
        String writer = arguments.text("the writer");
        return writing(
                node -> node.putSetting(caller, name, next, version, writer), RemoteReplies::flag);
    }

    RemoteCommand settings() {
        String prefix = arguments.text("the prefix");
        wait = RemoteArguments.TIMEOUT;
        options("AFTER", "TIMEOUT");
        Predicate<String> isWanted =
                name -> name.startsWith(prefix) && caller.mayRead(AccessRules.SETTING + name);
        return command(
                Effect.READ,
                knownVersion != 0,
                node -> node.settings(caller, isWanted, knownVersion, wait),
                RemoteReplies::settings);
    }

    private long sessionNumber() {
        return arguments.number("the session", 0);
    }

    private long claimNumber() {
        return arguments.number("the claim's number", 1);
    }

    private ClaimKind kind() {
        return ClaimKind.valueOf(arguments.choice("the kind", "LOCK", "ELECTION", "SERVICE"));
    }

    private void options(String... allowed) {
        while (arguments.hasMore()) {
            switch (arguments.option(allowed)) {
                case "VALUE" -> value = arguments.content("the value").toUtf8();
                case "AFTER" -> knownVersion = arguments.number("the version", 0);
                default -> wait = arguments.timeout(0);
            }
        }
    }

    private <T> RemoteCommand writing(
            Function<RemoteCoordination, CompletableFuture<T>> call, Function<T, Reply> encode) {
        return command(Effect.WRITE, false, call, encode);
    }

    private <T> RemoteCommand command(
            Effect effect,
            boolean waits,
            Function<RemoteCoordination, CompletableFuture<T>> call,
            Function<T, Reply> encode) {
        arguments.end();
        RemoteCoordination node = coordination;
        if (node == null) {
            throw new RemoteError(
                    RemoteError.Code.TRYAGAIN, "this node does not serve sessions and locks yet");
        }
        return new RemoteCommand(
                effect, waits, caller, () -> RemoteReplies.of(call.apply(node), encode));
    }
}
