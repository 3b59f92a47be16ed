package dev.quorate.internal.listener.remote;

import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.client.Users;
import dev.quorate.internal.listener.request.CommandBuilder;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.listener.topology.Topology;
import dev.quorate.internal.node.ServedCluster;
import dev.quorate.internal.remote.RemoteCalls;
import dev.quorate.internal.remote.RemoteError;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Defines and plans the commands `Q.*` of one listener. Thread-safe.
public final class RemoteCommands {
    static final CommandDefinition<Parser> CLAIM =
            define("q.claim", -5, "Claims a lock, a candidacy or an announcement.")
                    .runs(claims(ClaimCommands::claim));

    /// The definitions of these commands.
    public static final List<CommandDefinition<Parser>> COMMANDS =
            List.of(
                    define("q.info", -1, "Returns the cluster's id, log time and leaders.")
                            .runs(RemoteCommands::info),
                    define("q.write", -5, "Sends a write to an entity or a service.")
                            .runs(entities(EntityCommands::write)),
                    define("q.read", -5, "Sends a read to an entity or a service.")
                            .runs(entities(EntityCommands::read)),
                    define("q.batch", -7, "Sends several messages in one transaction.")
                            .runs(entities(EntityCommands::batch)),
                    define("q.call", -3, "Runs a registered transaction or query.")
                            .runs(entities(EntityCommands::call)),
                    define("q.ack", 3, "Frees the results of a series of writes.")
                            .runs(entities(EntityCommands::acknowledge)),
                    define(
                                    "q.changes",
                                    -4,
                                    "Waits for the changes of an entity or a key of a service.",
                                    CommandFlag.BLOCKING)
                            .runs(entities(EntityCommands::changes)),
                    define(
                                    "q.feed",
                                    -2,
                                    "Reads the change feed after a position.",
                                    CommandFlag.BLOCKING)
                            .runs((commands, caller, arguments) ->
                                    FeedCommand.parse(commands.feed(), caller, arguments)),
                    define("q.session", -2, "Opens, renews or closes a session.")
                            .subcommands("close open renew")
                            .runs(claims(ClaimCommands::session)),
                    CLAIM,
                    define("q.try", 4, "Takes a lock if it is free.")
                            .runs(claims(ClaimCommands::tryLock)),
                    define("q.await", -3, "Waits until a claim is first.", CommandFlag.BLOCKING)
                            .runs(claims(ClaimCommands::await)),
                    define("q.release", 3, "Releases a claim.")
                            .runs(claims(ClaimCommands::release)),
                    define("q.members", -3, "Returns the claims on a name.")
                            .runs(claims(ClaimCommands::members)),
                    define("q.hold", -4, "Takes a timed lock.").runs(claims(ClaimCommands::hold)),
                    define("q.keep", 5, "Changes the end of a timed lock.")
                            .runs(claims(ClaimCommands::keep)),
                    define("q.next", -2, "Returns numbers of a sequence.")
                            .runs(claims(ClaimCommands::next)),
                    define("q.drop", 2, "Removes a sequence.").runs(claims(ClaimCommands::drop)),
                    define("q.getsetting", 2, "Returns a setting, and its version.")
                            .runs(claims(ClaimCommands::getSetting)),
                    define("q.putsetting", 5, "Changes a setting that has a version.")
                            .runs(claims(ClaimCommands::putSetting)),
                    define("q.settings", -2, "Returns the settings with a prefix.")
                            .runs(claims(ClaimCommands::settings)),
                    define(
                                    "q.tag",
                                    -2,
                                    "Runs a command beside the others, and pushes its reply.",
                                    CommandFlag.NO_AUTH)
                            .runs(RemoteCommands::refuseTag));

    private final ServedCluster cluster;
    private final @Nullable RemoteCalls calls;
    private final @Nullable RemoteFeed feed;
    private final Users users;
    private final ListenerRole role;
    private final Supplier<Topology> topology;

    /// The handler of a command. It throws a [RemoteError] for invalid arguments.
    @FunctionalInterface
    public interface Parser {
        /// Plans a request whose user may execute it.
        Plan plan(RemoteCommands commands, CallerRights caller, RemoteArguments arguments);
    }

    /// Creates the commands of a listener with this role.
    ///
    /// @param calls null if it does not run in a node
    public RemoteCommands(
            ServedCluster cluster,
            @Nullable RemoteCalls calls,
            Users users,
            ListenerRole role,
            Supplier<Topology> topology) {
        this.cluster = cluster;
        this.calls = calls;
        feed = calls == null ? null : new RemoteFeed(calls.parts());
        this.users = users;
        this.role = role;
        this.topology = topology;
    }

    /// Plans a request whose user may execute it. Nothing is sent yet.
    public Plan plan(
            CommandDefinition<Parser> command, ConnectionContext session, List<Bytes> request) {
        CallerRights caller = new CallerRights(users, session, command.spec(), request);
        try {
            return command.handler().plan(this, caller, new RemoteArguments(request));
        } catch (RemoteError invalid) {
            return new Plan.Answer(RemoteReplies.error(invalid));
        }
    }

    /// The refusal of a request with a wrong number of arguments.
    public static RefusedException arity(CommandSpec spec, int words) {
        return RefusedException.because(
                "INVALID MALFORMED wrong number of arguments: %s takes %s%d, not %d"
                        .formatted(
                                spec.name().toUpperCase(Locale.ROOT),
                                spec.arity() < 0 ? "at least " : "",
                                Math.abs(spec.arity()) - 1,
                                words - 1));
    }

    private RemoteFeed feed() {
        var _ = calls();
        return Objects.requireNonNull(feed);
    }

    private RemoteCalls calls() {
        if (calls == null) {
            throw new RemoteError(
                    RemoteError.Code.TRYAGAIN,
                    "this server does not run in a node that serves clients");
        }
        return calls;
    }

    private Plan info(CallerRights caller, RemoteArguments arguments) {
        boolean isBrief = arguments.hasMore() && arguments.option("BRIEF").equals("BRIEF");
        arguments.end();
        return new Plan.Answer(
                RemoteReplies.info(
                        topology.get(), role, calls().logMicros().getAsLong(), cluster, isBrief));
    }

    /// A valid `Q.TAG` is a [TaggedRequest], and does not get here.
    private Plan refuseTag(CallerRights caller, RemoteArguments arguments) {
        var _ = arguments.number("the tag", Long.MIN_VALUE);
        throw RemoteError.malformed("Q.TAG is answered by a push, so send HELLO 3 first");
    }

    private static Parser entities(Function<EntityCommands, RemoteCommand> parse) {
        return (commands, caller, arguments) ->
                parse.apply(new EntityCommands(commands.calls().data(), caller, arguments));
    }

    private static Parser claims(Function<ClaimCommands, RemoteCommand> parse) {
        return (commands, caller, arguments) ->
                parse.apply(new ClaimCommands(commands.calls().coordination(), caller, arguments));
    }

    private static CommandBuilder<Parser> define(
            String name, int arity, String summary, CommandFlag... flags) {
        return new CommandFamily<Parser>(CommandGroup.QUORATE)
                .command(
                        name,
                        arity,
                        Stream.concat(Stream.of(CommandFlag.NOSCRIPT), Stream.of(flags))
                                .toArray(CommandFlag[]::new))
                .doc("7.2.0", "O(N)", summary)
                .differs("Not in Redis: see [commands for clients](reference/client-commands.md).");
    }
}
