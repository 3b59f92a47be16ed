package dev.quorate.internal.kv.handler;

import static dev.quorate.internal.kv.handler.CommandPlanner.replying;
import static dev.quorate.internal.listener.request.CommandFlag.ADMIN;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.listener.request.CommandFlag.LOADING;
import static dev.quorate.internal.listener.request.CommandFlag.NOSCRIPT;
import static dev.quorate.internal.listener.request.CommandFlag.STALE;

import dev.quorate.internal.kv.handler.CommandPlanner.Call;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.handler.ConnectionCommands;
import dev.quorate.internal.listener.handler.ListenerCommand;
import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.CommandTip;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import java.util.List;

/// Commands on the connection, the server and all keys.
final class ServerCommands {
    private static final String ALL_KEYS = "See [all keys](#commands-on-all-keys).";

    private static final CommandFamily<CommandPlanner> CLUSTER =
            new CommandFamily<>(CommandGroup.CLUSTER);
    private static final CommandFamily<CommandPlanner> GENERIC =
            new CommandFamily<>(CommandGroup.GENERIC);
    private static final CommandFamily<CommandPlanner> SERVER =
            new CommandFamily<>(CommandGroup.SERVER);

    /// The definitions of these commands.
    static final List<CommandDefinition<CommandPlanner>> COMMANDS =
            List.of(
                    shared(ConnectionCommands.ECHO),
                    shared(ConnectionCommands.TIME),
                    shared(ConnectionCommands.PING),
                    shared(ConnectionCommands.ACL),
                    CLUSTER.command("asking", 1, FAST)
                            .alsoIn(AclCategory.CONNECTION)
                            .doc(
                                    "3.0.0",
                                    "O(1)",
                                    "Announces a request for a slot that is being moved.")
                            .differs("Accepted and ignored: slots are not moved key by key.")
                            .runs(replying(ServerCommands::asking)),
                    shared(ConnectionCommands.AUTH),
                    shared(ConnectionCommands.CLIENT),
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
                                        + " cluster is refused. While a group has no leader, its"
                                        + " slots are listed under the last known one; INFO has the"
                                        + " number of slots that are served.")
                            .runs(ServerCommands::cluster),
                    shared(ConnectionCommands.COMMAND),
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
                            .differs(
                                    ALL_KEYS
                                            + " N is the number of groups. Counts expired keys"
                                            + " until they are removed.")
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
                    shared(ConnectionCommands.HELLO),
                    shared(ConnectionCommands.INFO),
                    GENERIC.read("keys", 2)
                            .tips(CommandTip.ALL_SHARDS, CommandTip.ANY_ORDER)
                            .alsoIn(AclCategory.DANGEROUS)
                            .doc("1.0.0", "O(N)", "Returns the keys that match a pattern.")
                            .differs(ALL_KEYS + " The reply may have 16 MiB.")
                            .runs(call ->
                                    call.server()
                                            .keyspace()
                                            .planKeys(call.session().database(), call.request())),
                    shared(ConnectionCommands.QUIT),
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
                            .differs(
                                    "A replica whose data is older than `redis.readonly` asks the"
                                        + " leader first. One that is restoring, stopped or not"
                                        + " caught up since its start forwards the read, as does a"
                                        + " node that lacks the key's group.")
                            .runs(replying(call -> readOnly(call, true))),
                    CLUSTER.command("readwrite", 1, LOADING, STALE, FAST)
                            .alsoIn(AclCategory.CONNECTION)
                            .doc("3.0.0", "O(1)", "Takes READONLY back.")
                            .runs(replying(call -> readOnly(call, false))),
                    shared(ConnectionCommands.RESET),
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
                                            + " restarts. It returns every key that exists"
                                            + " throughout, most of them once.")
                            .runs(call ->
                                    call.server()
                                            .keyspace()
                                            .scan(call.session().database(), call.request())),
                    shared(ConnectionCommands.SLOWLOG));

    private ServerCommands() {}

    /// A command that every listener has.
    static CommandDefinition<CommandPlanner> shared(CommandDefinition<ListenerCommand> command) {
        return new CommandDefinition<>(
                command.spec(),
                call -> command.handler().plan(call.server(), call.session(), call.request()));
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
}
