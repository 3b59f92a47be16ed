package dev.quorate.internal.listener.handler;

import static dev.quorate.internal.listener.request.CommandFlag.ADMIN;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.listener.request.CommandFlag.LOADING;
import static dev.quorate.internal.listener.request.CommandFlag.NOSCRIPT;
import static dev.quorate.internal.listener.request.CommandFlag.NO_AUTH;
import static dev.quorate.internal.listener.request.CommandFlag.STALE;

import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.remote.RemoteCommands;
import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.InTransaction;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.StatelessCommands;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.Stream;

/// The commands that every listener has, with or without the store.
public final class ConnectionCommands {
    private static final CommandFamily<ListenerCommand> CONNECTION =
            new CommandFamily<>(CommandGroup.CONNECTION);
    private static final CommandFamily<ListenerCommand> SERVER =
            new CommandFamily<>(CommandGroup.SERVER);

    /// `ACL`.
    public static final CommandDefinition<ListenerCommand> ACL =
            SERVER.command("acl", -2, NOSCRIPT, LOADING, STALE)
                    .secretsFrom(3)
                    .subcommands("cat genpass help whoami")
                    .adminSubcommands("deluser dryrun getuser list load log save setuser users")
                    .doc("6.0.0", "O(N)", "Manages users.")
                    .differs(
                            "See [users](#users). No LOAD, SAVE, `acl-pubsub-default` or"
                                + " `acllog-max-len`. LOG lists what this node has refused, except"
                                + " in scripts. Concurrent changes of a user are applied one after"
                                + " another. Passwords and patterns are bytes, and rules may name"
                                + " subcommands. A key that matches one `%R~` and one `%W~` pattern"
                                + " has both rights, which BITFIELD needs; GETUSER does not merge"
                                + " such patterns. A client that deletes its own user gets no"
                                + " reply. NOPERM has the texts of Redis 7.0, and surplus arguments"
                                + " are accepted.")
                    .runs((server, session, request) -> server.acl().plan(session, request));

    /// `AUTH`.
    public static final CommandDefinition<ListenerCommand> AUTH =
            CONNECTION
                    .command("auth", -2, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH)
                    .secretsFrom(1)
                    .doc("1.0.0", "O(1)", "Authenticates the connection.")
                    .runs((_, session, request) -> new Plan.Answer(session.auth(request)));

    /// `CLIENT`.
    public static final CommandDefinition<ListenerCommand> CLIENT =
            CONNECTION
                    .command("client", -2, NOSCRIPT, LOADING, STALE)
                    .subcommands(
                            "caching getname getredir help id info no-touch reply setinfo"
                                    + " setname tracking trackinginfo")
                    .adminSubcommands("kill list no-evict pause unblock unpause")
                    .doc("2.4.0", "O(1)", "Tells and sets facts about connections.")
                    .differs(
                            "SETNAME, GETNAME, SETINFO, ID, INFO, LIST, KILL, REPLY, NO-EVICT,"
                                + " NO-TOUCH, UNBLOCK; these know the clients of this node. LIST"
                                + " has a part of the fields, and `cmd` has no subcommand.")
                    .runs((server, session, request) ->
                            new ClientCommands(server.clients()).plan(session, request));

    /// `COMMAND`.
    public static final CommandDefinition<ListenerCommand> COMMAND =
            SERVER.command("command", -1, LOADING, STALE)
                    .alsoIn(AclCategory.CONNECTION)
                    .subcommands("count docs getkeys getkeysandflags help info list")
                    .doc("2.8.13", "O(N)", "Tells about commands.")
                    .differs(
                            "COUNT, INFO, DOCS, LIST, GETKEYS; key specifications are left"
                                    + " empty.")
                    .runs((server, _, request) ->
                            new Plan.Answer(new TableCommands(server.table()).answer(request)));

    /// `HELLO`.
    public static final CommandDefinition<ListenerCommand> HELLO =
            CONNECTION
                    .command("hello", -1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH)
                    .secretsFrom(2)
                    .doc("6.0.0", "O(1)", "Chooses the protocol version and greets.")
                    .differs("AUTH as in the command of this name.")
                    .runs((_, session, request) -> new Plan.Answer(session.hello(request)));

    /// `INFO`.
    public static final CommandDefinition<ListenerCommand> INFO =
            SERVER.command("info", -1, LOADING, STALE)
                    .inTransaction(InTransaction.QUEUED)
                    .alsoIn(AclCategory.DANGEROUS)
                    .doc("1.0.0", "O(1)", "Tells how the server is doing.")
                    .differs(
                            "Names Redis 7.2, and has no fields about buffers, forks, RDB files or"
                                + " scripts. The section keyspace asks every group, so use PING for"
                                + " health checks: after 0.1 seconds it leaves out transactions"
                                + " that still hold locks, and after 1.5 seconds it repeats the"
                                + " previous counts. In MULTI it is evaluated when it is queued,"
                                + " with the previous counts. Hits and misses count GET and MGET,"
                                + " `expires` is estimated from 256 keys per group, `avg_ttl` is 0,"
                                + " `used_cpu_user` includes the kernel's share, and `expired_keys`"
                                + " counts what the node's replicas have removed since its start.")
                    .runs((server, session, request) ->
                            server.info(session, ServerInfo.sections(request)));

    /// `QUIT`.
    public static final CommandDefinition<ListenerCommand> QUIT =
            CONNECTION
                    .command("quit", -1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH)
                    .forSubscribers()
                    .inTransaction(InTransaction.DISCARDS)
                    .doc("1.0.0", "O(1)", "Closes the connection.")
                    .runs((_, _, _) -> new Plan.FinalAnswer(Reply.OK));

    /// `RESET`.
    public static final CommandDefinition<ListenerCommand> RESET =
            CONNECTION
                    .command("reset", 1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH)
                    .forSubscribers()
                    .inTransaction(InTransaction.DISCARDS)
                    .doc("6.2.0", "O(1)", "Makes the connection as new.")
                    .runs((_, session, _) -> new Plan.Answer(session.reset()));

    /// `SLOWLOG`.
    public static final CommandDefinition<ListenerCommand> SLOWLOG =
            SERVER.command("slowlog", -2, ADMIN, LOADING, STALE)
                    .subcommands("get help len reset")
                    .doc("2.2.12", "O(N)", "Shows the commands that took long.")
                    .differs(
                            "Those of this node, until its next start, with the time of the"
                                    + " replication. Commands that wait for data, such as"
                                    + " BLPOP, are left out.")
                    .runs((server, _, request) ->
                            new Plan.Answer(
                                    new SlowLogCommands(server.clients().slowLog())
                                            .answer(request)));

    /// `ECHO`.
    public static final CommandDefinition<ListenerCommand> ECHO = stateless(StatelessCommands.ECHO);

    /// `TIME`.
    public static final CommandDefinition<ListenerCommand> TIME = stateless(StatelessCommands.TIME);

    /// `PING`.
    public static final CommandDefinition<ListenerCommand> PING =
            new CommandDefinition<>(
                    StatelessCommands.PING.spec(),
                    (_, session, request) -> new Plan.Answer(ping(session, request)));

    /// `SELECT`. The store has another handler.
    public static final CommandDefinition<ListenerCommand> SELECT =
            CONNECTION
                    .command("select", 2, LOADING, STALE, FAST)
                    .inTransaction(InTransaction.QUEUED)
                    .doc("1.0.0", "O(1)", "Chooses the database.")
                    .differs("See [databases](#databases).")
                    .runs((_, _, request) -> select(request.get(1)));

    /// The commands `Q.*`.
    public static final List<CommandDefinition<ListenerCommand>> REMOTE =
            RemoteCommands.COMMANDS.stream().map(ConnectionCommands::remote).toList();

    /// The table of a listener without the store.
    static final CommandTable TABLE =
            new CommandTable(
                    Stream.concat(
                                    Stream.of(
                                            ACL, AUTH, CLIENT, COMMAND, ECHO, HELLO, INFO, PING,
                                            QUIT, RESET, SELECT, SLOWLOG, TIME),
                                    REMOTE.stream())
                            .toList());

    private ConnectionCommands() {}

    private static CommandDefinition<ListenerCommand> remote(
            CommandDefinition<RemoteCommands.Parser> command) {
        return new CommandDefinition<>(
                command.spec(),
                (server, session, request) -> server.remote().plan(command, session, request));
    }

    private static CommandDefinition<ListenerCommand> stateless(
            CommandDefinition<StatelessCommands.Handler> command) {
        return new CommandDefinition<>(
                command.spec(),
                (_, _, request) -> new Plan.Answer(command.handler().run(request, nowMicros())));
    }

    private static long nowMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    private static Reply ping(ConnectionContext session, List<Bytes> request)
            throws RefusedException {
        if (session.isOnlySubscriber()) {
            return Reply.list(
                    Reply.text("pong"),
                    new Reply.Bulk(request.size() > 1 ? request.get(1) : Bytes.EMPTY));
        }
        if (request.size() > 2) {
            throw RefusedException.arity("ping");
        }
        return StatelessCommands.PING.handler().run(request, nowMicros());
    }

    private static Plan select(Bytes database) throws RefusedException {
        if (Decimal.parse(database).orElseThrow(RefusedException::notAnInteger) != 0) {
            throw RefusedException.because("ERR DB index is out of range");
        }
        return new Plan.Answer(Reply.OK);
    }
}
