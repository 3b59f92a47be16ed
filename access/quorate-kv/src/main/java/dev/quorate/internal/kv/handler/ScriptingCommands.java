package dev.quorate.internal.kv.handler;

import static dev.quorate.internal.listener.request.CommandFlag.NOSCRIPT;
import static dev.quorate.internal.listener.request.CommandFlag.SKIP_MONITOR;
import static dev.quorate.internal.listener.request.CommandFlag.STALE;

import dev.quorate.internal.kv.client.QueuedTransaction;
import dev.quorate.internal.kv.client.ScriptCache;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.handler.CommandPlanner.Call;
import dev.quorate.internal.kv.route.KeyspaceScope;
import dev.quorate.internal.kv.route.ShardPlan;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.script.CompiledScript;
import dev.quorate.internal.kv.script.LuaInterpreter;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.request.AclCategory;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandFlag;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// `EVAL`, `SCRIPT` and their variants.
final class ScriptingCommands {
    private static final CommandFamily<CommandPlanner> SCRIPTING =
            new CommandFamily<>(CommandGroup.SCRIPTING);

    /// The definitions of these commands.
    static final List<CommandDefinition<CommandPlanner>> COMMANDS =
            List.of(
                    SCRIPTING
                            .command("eval", -3, NOSCRIPT, STALE, SKIP_MONITOR)
                            .countedKeys(2)
                            .doc("2.6.0", "O(N)", "Runs a script.")
                            .differs(
                                    "See [scripts](#scripts). A script may have 4 MiB of text, and"
                                        + " replies nested 100 deep. With more than 32 undeclared"
                                        + " keys it runs again as a large request. Of the `#!lua`"
                                        + " flags, only `no-writes` and `allow-oom` have an effect;"
                                        + " without either, full disks refuse the whole script.")
                            .runs(eval(/* isNamed= */ false)),
                    SCRIPTING
                            .read("eval_ro", -3, NOSCRIPT, STALE, SKIP_MONITOR)
                            .countedKeys(2)
                            .notIn(AclCategory.READ)
                            .doc("7.0.0", "O(N)", "Runs a script that only reads.")
                            .differs("See [scripts](#scripts).")
                            .runs(eval(/* isNamed= */ false)),
                    SCRIPTING
                            .command("evalsha", -3, NOSCRIPT, STALE, SKIP_MONITOR)
                            .countedKeys(2)
                            .doc("2.6.0", "O(N)", "Runs a known script.")
                            .differs(
                                    "See [scripts](#scripts). On the plain port it finds the"
                                            + " scripts of all nodes, also in MULTI.")
                            .runs(eval(/* isNamed= */ true)),
                    SCRIPTING
                            .read("evalsha_ro", -3, NOSCRIPT, STALE, SKIP_MONITOR)
                            .countedKeys(2)
                            .notIn(AclCategory.READ)
                            .doc("7.0.0", "O(N)", "Runs a known script that only reads.")
                            .differs("See [scripts](#scripts).")
                            .runs(eval(/* isNamed= */ true)),
                    SCRIPTING
                            .command("script", -2, NOSCRIPT, STALE, SKIP_MONITOR)
                            .subcommands("debug exists flush help kill load")
                            .doc("2.6.0", "O(N)", "Manages the known scripts.")
                            .differs(
                                    "LOAD, EXISTS, FLUSH, KILL. See [scripts](#scripts). LOAD"
                                        + " replicates a script on the plain port. Those of EVAL"
                                        + " and of the cluster ports are only in their node's cache"
                                        + " of 8 MiB, until it restarts. FLUSH accepts surplus"
                                        + " arguments, and reaches another node at its next SCRIPT"
                                        + " EXISTS, or shortly after its next EVALSHA.")
                            .runs(call -> call.server().scripting().script(call)));

    private static final Reply.Failure UNKNOWN_SCRIPT =
            new Reply.Failure("NOSCRIPT No matching script. Please use EVAL.");

    private final ScriptCache scripts;
    private final Supplier<KeyspaceScope> scope;

    /// @param scope the vShards of this node; scripts without keys run in one of them
    ScriptingCommands(ScriptCache scripts, Supplier<KeyspaceScope> scope) {
        this.scripts = scripts;
        this.scope = scope;
    }

    private static CommandPlanner eval(boolean isNamed) {
        return call -> call.server().scripting().run(call, isNamed);
    }

    private ScriptRequest requestOf(Call client) throws RefusedException {
        List<Bytes> request = client.request();
        ShardRoute route = client.server().route();
        long count = Decimal.parse(request.get(2)).orElseThrow(RefusedException::notAnInteger);
        if (count < 0 || count > request.size() - 3) {
            throw RefusedException.because(
                    count < 0
                            ? "ERR Number of keys can't be negative"
                            : "ERR Number of keys can't be greater than number of args");
        }
        List<Bytes> keys = request.subList(3, 3 + (int) count);
        int valueBytesMax = client.server().valueBytesMax();
        int slot =
                keys.isEmpty()
                        ? ownSlot()
                        : new DataRequests(valueBytesMax, route.spansSlots()).firstSlot(keys);
        return new ScriptRequest(
                route,
                slot,
                keys,
                request.subList(3 + keys.size(), request.size()),
                valueBytesMax,
                () -> Bytes.utf8(client.server().rulesOf(client.session()).permissions()),
                client.session().database().number(),
                client.spec().has(CommandFlag.READONLY));
    }

    private Plan run(Call client, boolean isNamed) throws RefusedException {
        List<Bytes> request = client.request();
        ShardRoute route = client.server().route();
        ScriptRequest planned = requestOf(client);
        ClusterScripts cluster = ClusterScripts.of(client.server());
        if (!isNamed) {
            CompiledScript script = CompiledScript.of(request.get(1));
            boolean isNew =
                    script.failure() != null
                            || cluster.add(LuaInterpreter.sha1(script.text()), script);
            return isNew ? planned.once(script) : planned.repeated(script);
        }
        String name = CommandSpec.lower(request.get(1));
        CompiledScript script = scripts.find(name);
        if (script != null) {
            if (route.spansSlots()) {
                cluster.watchForFlush();
            }
            return planned.repeated(script);
        }
        if (!route.spansSlots() || client.transaction().isOpen()) {
            throw RefusedException.because(UNKNOWN_SCRIPT.text());
        }
        return new Plan.Exclusive(
                () ->
                        cluster.fetch(List.of(name))
                                .thenCompose(fetched -> runFetched(planned, name, fetched)),
                Limits.SMALL_VALUE_BYTES_MAX,
                false);
    }

    private CompletableFuture<Reply> runFetched(ScriptRequest request, String name, Reply fetched) {
        CompiledScript script = scripts.find(name);
        if (script == null) {
            return CompletableFuture.completedFuture(
                    fetched instanceof Reply.AnyError ? fetched : UNKNOWN_SCRIPT);
        }
        return request.execute(script);
    }

    /// Queues an `EVALSHA` whose script this node must fetch first. The client gets `QUEUED` after
    /// that, or the error of the cluster, which aborts the transaction.
    ///
    /// @param request as the client has sent it
    /// @return null for any other command
    @Nullable Plan queueAfterFetch(Call client, List<Bytes> request) throws RefusedException {
        CommandDispatcher server = client.server();
        if (!client.spec().name().startsWith("evalsha") || !server.route().spansSlots()) {
            return null;
        }
        String name = CommandSpec.lower(request.get(1));
        if (scripts.find(name) != null) {
            return null;
        }
        ScriptRequest planned;
        try {
            planned = requestOf(client);
        } catch (RefusedException _) {
            return null; // it fails like a call of a known script
        }
        QueuedTransaction transaction = client.transaction();
        Plan sameSlot = new ShardPlan.Write(planned.slot(), new KvWrite.Delete(List.of()));
        transaction.add(client.session(), client.spec(), request, sameSlot, server.route());
        CompletableFuture<Plan> call = transaction.replaceLast();
        return exclusive(
                () -> ClusterScripts.of(server).fetch(List.of(name)),
                () -> {
                    call.complete(planFetched(planned, name));
                    return QueuedTransaction.QUEUED;
                },
                1);
    }

    private Plan planFetched(ScriptRequest request, String name) {
        CompiledScript script = scripts.find(name);
        try {
            return script == null ? new Plan.Answer(UNKNOWN_SCRIPT) : request.repeated(script);
        } catch (RefusedException refused) {
            return new Plan.Answer(refused.reply());
        }
    }

    /// A slot that this node leads, if there is one, so that the client is not redirected.
    private int ownSlot() {
        return Math.max(0, scope.get().next(0)) * KeySlot.PER_VSHARD;
    }

    private Plan script(Call client) throws RefusedException {
        List<Bytes> request = client.request();
        List<Bytes> rest = request.subList(2, request.size());
        ClusterScripts cluster = ClusterScripts.of(client.server());
        boolean isShared = cluster.route().spansSlots() && !client.transaction().isOpen();
        return switch (CommandSpec.lower(request.get(1))) {
            case "load" -> load(rest, cluster, isShared);
            case "exists" -> {
                List<String> names = rest.stream().map(CommandSpec::lower).toList();
                yield isShared
                        ? exclusive(() -> cluster.fetch(names), () -> exist(names), names.size())
                        : new Plan.Answer(exist(names));
            }
            case "flush" -> {
                scripts.clear();
                yield isShared
                        ? exclusive(cluster::flush, () -> Reply.OK, 1)
                        : new Plan.Answer(Reply.OK);
            }
            case "kill" ->
                    throw RefusedException.because("NOTBUSY No scripts in execution right now.");
            default -> throw ConnectionContext.unknownSubcommand("SCRIPT", request.get(1));
        };
    }

    private static Plan load(List<Bytes> texts, ClusterScripts cluster, boolean isShared)
            throws RefusedException {
        if (texts.size() != 1) {
            throw RefusedException.arity("script|load");
        }
        CompiledScript script = CompiledScript.of(texts.getFirst());
        Reply failure = script.failure();
        if (failure != null) {
            return new Plan.Answer(failure);
        }
        String name = LuaInterpreter.sha1(script.text());
        cluster.add(name, script);
        return isShared
                ? exclusive(() -> cluster.load(name, script), () -> Reply.text(name), 1)
                : new Plan.Answer(Reply.text(name));
    }

    private Reply exist(List<String> names) {
        return new Reply.Sequence(
                names.stream()
                        .<Reply>map(name -> new Reply.Int(scripts.find(name) == null ? 0 : 1))
                        .toList());
    }

    /// A request to the cluster's list, followed by a reply of some short items unless it has
    /// failed.
    private static Plan exclusive(
            Supplier<CompletableFuture<Reply>> request, Supplier<Reply> reply, int items) {
        return new Plan.Exclusive(
                () ->
                        request.get()
                                .thenApply(done ->
                                        done instanceof Reply.AnyError ? done : reply.get()),
                64L * (items + 1),
                false);
    }
}
