package dev.quorate.kv.handler;

import static dev.quorate.kv.handler.CommandPlanner.replying;
import static dev.quorate.kv.request.CommandFlag.ADMIN;
import static dev.quorate.kv.request.CommandFlag.FAST;
import static dev.quorate.kv.request.CommandFlag.LOADING;
import static dev.quorate.kv.request.CommandFlag.NOSCRIPT;
import static dev.quorate.kv.request.CommandFlag.NO_AUTH;
import static dev.quorate.kv.request.CommandFlag.STALE;

import dev.quorate.kv.command.Reply;
import dev.quorate.kv.handler.CommandPlanner.Call;
import dev.quorate.kv.request.AclCategory;
import dev.quorate.kv.request.CommandDefinition;
import dev.quorate.kv.request.CommandFamily;
import dev.quorate.kv.request.CommandGroup;
import dev.quorate.kv.request.CommandSpec;
import dev.quorate.kv.request.CommandTip;
import dev.quorate.kv.request.InTransaction;
import dev.quorate.kv.request.RefusedException;
import dev.quorate.kv.route.ListenerRole;
import dev.quorate.kv.route.Plan;
import dev.quorate.kv.state.StatelessCommands;
import dev.quorate.types.Bytes;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Commands on the connection, the server and all keys.
final class ServerCommands {
    private static final String ALL_KEYS = "See [all keys](#commands-on-all-keys).";

    private static final CommandFamily<CommandPlanner> CLUSTER =
            new CommandFamily<>(CommandGroup.CLUSTER);
    private static final CommandFamily<CommandPlanner> CONNECTION =
            new CommandFamily<>(CommandGroup.CONNECTION);
    private static final CommandFamily<CommandPlanner> GENERIC =
            new CommandFamily<>(CommandGroup.GENERIC);
    private static final CommandFamily<CommandPlanner> SERVER =
            new CommandFamily<>(CommandGroup.SERVER);

    /// The definitions of these commands.
    static final List<CommandDefinition<CommandPlanner>> COMMANDS =
            List.of(
                    stateless(StatelessCommands.ECHO),
                    stateless(StatelessCommands.TIME),
                    new CommandDefinition<>(
                            StatelessCommands.PING.spec(), replying(ServerCommands::ping)),
                    SERVER.command("acl", -2, NOSCRIPT, LOADING, STALE)
                            .secretsFrom(3)
                            .subcommands("cat genpass help whoami")
                            .adminSubcommands(
                                    "deluser dryrun getuser list load log save setuser users")
                            .doc("6.0.0", "O(N)", "Manages users.")
                            .differs(
                                    "See [users](#users). No LOAD and SAVE; LOG knows the clients"
                                            + " of this node.")
                            .runs(call -> call.server().acl().plan(call.session(), call.request())),
                    CLUSTER.command("asking", 1, FAST)
                            .alsoIn(AclCategory.CONNECTION)
                            .doc(
                                    "3.0.0",
                                    "O(1)",
                                    "Announces a request for a slot that is being moved.")
                            .differs("Accepted and ignored: slots are not moved key by key.")
                            .runs(replying(ServerCommands::asking)),
                    CONNECTION
                            .command("auth", -2, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH)
                            .secretsFrom(1)
                            .doc("1.0.0", "O(1)", "Authenticates the connection.")
                            .runs(replying(call -> call.session().auth(call.request()))),
                    CONNECTION
                            .command("client", -2, NOSCRIPT, LOADING, STALE)
                            .subcommands(
                                    "caching getname getredir help id info no-touch reply setinfo"
                                            + " setname tracking trackinginfo")
                            .adminSubcommands("kill list no-evict pause unblock unpause")
                            .doc("2.4.0", "O(1)", "Tells and sets facts about connections.")
                            .differs(
                                    "SETNAME, GETNAME, SETINFO, ID, INFO, LIST, KILL, REPLY,"
                                        + " NO-EVICT, NO-TOUCH, UNBLOCK; these know the clients of"
                                        + " this node.")
                            .runs(ServerCommands::client),
                    CLUSTER.command("cluster", -2, LOADING, STALE)
                            .subcommands(
                                    "countkeysinslot getkeysinslot help info keyslot links myid"
                                            + " myshardid nodes shards slots")
                            .adminSubcommands(
                                    "addslots addslotsrange bumpepoch count-failure-reports"
                                        + " delslots delslotsrange failover flushslots forget meet"
                                        + " replicas replicate reset saveconfig set-config-epoch"
                                        + " setslot slaves")
                            .doc("3.0.0", "O(N)", "Tells about the cluster.")
                            .differs(
                                    "SLOTS, SHARDS, NODES, REPLICAS, INFO, KEYSLOT, MYID,"
                                        + " COUNTKEYSINSLOT, GETKEYSINSLOT; whatever changes the"
                                        + " cluster is refused.")
                            .runs(ServerCommands::cluster),
                    SERVER.command("command", -1, LOADING, STALE)
                            .alsoIn(AclCategory.CONNECTION)
                            .subcommands("count docs getkeys getkeysandflags help info list")
                            .doc("2.8.13", "O(N)", "Tells about commands.")
                            .differs(
                                    "COUNT, INFO, DOCS, LIST, GETKEYS; key specifications are left"
                                            + " empty.")
                            .runs(replying(ServerCommands::command)),
                    SERVER.command("config", -2, ADMIN, NOSCRIPT, LOADING, STALE)
                            .secretsFrom(3)
                            .subcommands("get help resetstat rewrite set")
                            .doc("2.0.0", "O(N)", "Tells about the configuration.")
                            .differs(
                                    "GET, SET and RESETSTAT, for settings with an equivalent here."
                                        + " notify-keyspace-events is stored for the cluster;"
                                        + " timeout, maxclients and those of the slow log change on"
                                        + " this node, until its next start.")
                            .runs(call -> call.server().config().plan(call)),
                    SERVER.read("dbsize", 1, FAST)
                            .tips(CommandTip.ALL_SHARDS, CommandTip.SUM)
                            .alsoIn(AclCategory.KEYSPACE)
                            .doc("1.0.0", "O(N)", "Returns how many keys there are.")
                            .differs(ALL_KEYS + " N is the number of groups.")
                            .runs(call ->
                                    call.server().keyspace().planSize(call.session().database())),
                    SERVER.command("debug", -2, ADMIN, NOSCRIPT, LOADING, STALE)
                            .doc("1.0.0", "O(1)", "Looks inside the server.")
                            .differs("Refused.")
                            .runs(
                                    replying(_ ->
                                            new Reply.Failure("ERR DEBUG command not allowed."))),
                    SERVER.write("flushall", -1)
                            .tips(CommandTip.ALL_SHARDS, CommandTip.ALL_SUCCEEDED)
                            .alsoIn(AclCategory.DANGEROUS, AclCategory.KEYSPACE)
                            .doc("1.0.0", "O(N)", "Deletes all keys.")
                            .differs("Like FLUSHDB, for all databases.")
                            .runs(call -> call.server().keyspace().planFlush(null, call.request())),
                    SERVER.write("flushdb", -1)
                            .tips(CommandTip.ALL_SHARDS, CommandTip.ALL_SUCCEEDED)
                            .alsoIn(AclCategory.DANGEROUS, AclCategory.KEYSPACE)
                            .doc("1.0.0", "O(N)", "Deletes all keys of the database.")
                            .differs(
                                    ALL_KEYS
                                            + " Not atomic: keys that others write meanwhile may"
                                            + " stay. ASYNC waits, too.")
                            .runs(call ->
                                    call.server()
                                            .keyspace()
                                            .planFlush(call.session().database(), call.request())),
                    CONNECTION
                            .command("hello", -1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH)
                            .secretsFrom(2)
                            .doc("6.0.0", "O(1)", "Chooses the protocol version and greets.")
                            .differs("AUTH as in the command of this name.")
                            .runs(replying(call -> call.session().hello(call.request()))),
                    SERVER.command("info", -1, LOADING, STALE)
                            .inTransaction(InTransaction.QUEUED)
                            .alsoIn(AclCategory.DANGEROUS)
                            .doc("1.0.0", "O(1)", "Tells how the server is doing.")
                            .runs(call -> call.server().info(call)),
                    GENERIC.read("keys", 2)
                            .tips(CommandTip.ALL_SHARDS, CommandTip.ANY_ORDER)
                            .alsoIn(AclCategory.DANGEROUS)
                            .doc("1.0.0", "O(N)", "Returns the keys that match a pattern.")
                            .differs(ALL_KEYS + " The reply may have 16 MiB.")
                            .runs(call ->
                                    call.server()
                                            .keyspace()
                                            .planKeys(call.session().database(), call.request())),
                    CONNECTION
                            .command("quit", -1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH)
                            .forSubscribers()
                            .inTransaction(InTransaction.DISCARDS)
                            .doc("1.0.0", "O(1)", "Closes the connection.")
                            .runs(_ -> new Plan.FinalAnswer(Reply.OK)),
                    GENERIC.read("randomkey", 1)
                            .tips(
                                    CommandTip.ALL_SHARDS,
                                    CommandTip.SPECIAL_RESPONSE,
                                    CommandTip.ANY_OUTPUT)
                            .doc("1.0.0", "O(1)", "Returns a random key.")
                            .differs(ALL_KEYS + " Keys with rare prefixes are chosen more often.")
                            .runs(call ->
                                    call.server().keyspace().planRandom(call.session().database())),
                    CLUSTER.command("readonly", 1, LOADING, STALE, FAST)
                            .alsoIn(AclCategory.CONNECTION)
                            .doc(
                                    "3.0.0",
                                    "O(1)",
                                    "Lets this connection read from replicas, which may lag"
                                            + " behind.")
                            .runs(replying(call -> readOnly(call, true))),
                    CLUSTER.command("readwrite", 1, LOADING, STALE, FAST)
                            .alsoIn(AclCategory.CONNECTION)
                            .doc("3.0.0", "O(1)", "Takes READONLY back.")
                            .runs(replying(call -> readOnly(call, false))),
                    CONNECTION
                            .command("reset", 1, NOSCRIPT, LOADING, STALE, FAST, NO_AUTH)
                            .forSubscribers()
                            .inTransaction(InTransaction.DISCARDS)
                            .doc("6.2.0", "O(1)", "Makes the connection as new.")
                            .runs(replying(ServerCommands::reset)),
                    GENERIC.read("scan", -2)
                            .tips(
                                    CommandTip.ANY_OUTPUT,
                                    CommandTip.SPECIAL_REQUEST,
                                    CommandTip.SPECIAL_RESPONSE)
                            .doc(
                                    "2.8.0",
                                    "O(1)",
                                    "Visits some keys and returns a cursor for the next call.")
                            .differs(
                                    ALL_KEYS
                                            + " A cursor is valid on every node, also after"
                                            + " restarts.")
                            .runs(call ->
                                    call.server()
                                            .keyspace()
                                            .scan(call.session().database(), call.request())),
                    SERVER.command("slowlog", -2, ADMIN, LOADING, STALE)
                            .subcommands("get help len reset")
                            .doc("2.2.12", "O(N)", "Shows the commands that took long.")
                            .differs(
                                    "Those of this node, until its next start, with the time of the"
                                            + " replication. Commands that wait for data, such as"
                                            + " BLPOP, are left out.")
                            .runs(replying(ServerCommands::slowLog)));

    private ServerCommands() {}

    private static CommandDefinition<CommandPlanner> stateless(
            CommandDefinition<StatelessCommands.Handler> command) {
        return new CommandDefinition<>(
                command.spec(),
                replying(call -> command.handler().run(call.request(), nowMicros())));
    }

    private static long nowMicros() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    private static Reply ping(Call call) throws RefusedException {
        List<Bytes> request = call.request();
        if (call.session().isOnlySubscriber()) {
            return Reply.list(
                    Reply.text("pong"),
                    new Reply.Bulk(request.size() > 1 ? request.get(1) : Bytes.EMPTY));
        }
        if (request.size() > 2) {
            throw RefusedException.arity(call.spec().name());
        }
        return StatelessCommands.PING.handler().run(request, nowMicros());
    }

    private static Plan client(Call call) throws RefusedException {
        return new ClientCommands(call.server().clients()).plan(call.session(), call.request());
    }

    private static Reply command(Call call) throws RefusedException {
        return new TableCommands(CommandTable.ALL).answer(call.request());
    }

    private static Reply slowLog(Call call) throws RefusedException {
        return new SlowLogCommands(call.server().clients().slowLog()).answer(call.request());
    }

    private static Plan cluster(Call call) throws RefusedException {
        requireCluster(call);
        CommandDispatcher server = call.server();
        return switch (CommandSpec.lower(call.request().get(1))) {
            case "countkeysinslot", "getkeysinslot" -> server.keyspace().slotPlan(call.request());
            default ->
                    new Plan.Answer(
                            ClusterCommands.answer(
                                    call.request(), server.topology(), server.role()));
        };
    }

    private static Reply asking(Call call) throws RefusedException {
        requireCluster(call);
        return Reply.OK;
    }

    private static Reply readOnly(Call call, boolean wanted) throws RefusedException {
        requireCluster(call);
        call.session().readOnly(wanted);
        return Reply.OK;
    }

    private static void requireCluster(Call call) throws RefusedException {
        if (call.server().role() == ListenerRole.PLAIN) {
            throw RefusedException.because("ERR This instance has cluster support disabled");
        }
    }

    private static Reply reset(Call call) {
        call.server().clients().pubSub().leave(call.session().subscriber());
        call.transaction().end();
        return call.session().reset();
    }
}
