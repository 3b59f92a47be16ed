package dev.quorate.kv.handler;

import static dev.quorate.kv.handler.CommandPlanner.replying;
import static dev.quorate.kv.request.CommandFlag.NOSCRIPT;
import static dev.quorate.kv.request.CommandFlag.SKIP_MONITOR;
import static dev.quorate.kv.request.CommandFlag.STALE;

import dev.quorate.kv.client.ClientSession;
import dev.quorate.kv.client.ScriptCache;
import dev.quorate.kv.command.Decimal;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.kv.handler.CommandPlanner.Call;
import dev.quorate.kv.request.AclCategory;
import dev.quorate.kv.request.CommandDefinition;
import dev.quorate.kv.request.CommandFamily;
import dev.quorate.kv.request.CommandFlag;
import dev.quorate.kv.request.CommandGroup;
import dev.quorate.kv.request.CommandSpec;
import dev.quorate.kv.request.RefusedException;
import dev.quorate.kv.route.KeyspaceScope;
import dev.quorate.kv.route.Plan;
import dev.quorate.kv.state.DataRequests;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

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
                            .differs("See [scripts](#scripts).")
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
                                    "See [scripts](#scripts). Each node knows the scripts that its"
                                            + " own clients have sent.")
                            .runs(eval(/* isNamed= */ true)),
                    SCRIPTING
                            .read("evalsha_ro", -3, NOSCRIPT, STALE, SKIP_MONITOR)
                            .countedKeys(2)
                            .notIn(AclCategory.READ)
                            .doc("7.0.0", "O(N)", "Runs a known script that only reads.")
                            .differs(
                                    "See [scripts](#scripts). Each node knows the scripts that its"
                                            + " own clients have sent.")
                            .runs(eval(/* isNamed= */ true)),
                    SCRIPTING
                            .command("script", -2, NOSCRIPT, STALE, SKIP_MONITOR)
                            .subcommands("debug exists flush help kill load")
                            .doc("2.6.0", "O(N)", "Manages the known scripts.")
                            .differs(
                                    "LOAD, EXISTS, FLUSH, KILL. See [scripts](#scripts). Each node"
                                            + " knows the scripts that its own clients have sent.")
                            .runs(
                                    replying(call ->
                                            call.server().scripting().script(call.request()))));

    private final ScriptCache scripts;
    private final Supplier<KeyspaceScope> scope;
    private final int valueBytesMax;

    /// @param scope the vShards of this node; scripts without keys run in one of them
    ScriptingCommands(ScriptCache scripts, Supplier<KeyspaceScope> scope, int valueBytesMax) {
        this.scripts = scripts;
        this.scope = scope;
        this.valueBytesMax = valueBytesMax;
    }

    private static CommandPlanner eval(boolean isNamed) {
        return call -> call.server().scripting().run(call, isNamed);
    }

    private Plan run(Call client, boolean isNamed) throws RefusedException {
        List<Bytes> request = client.request();
        Bytes permissions = Bytes.utf8(client.server().rulesOf(client.session()).permissions());
        boolean spansSlots = client.server().route().spansSlots();
        long count = Decimal.parse(request.get(2)).orElseThrow(RefusedException::notAnInteger);
        if (count < 0 || count > request.size() - 3) {
            throw RefusedException.because(
                    count < 0
                            ? "ERR Number of keys can't be negative"
                            : "ERR Number of keys can't be greater than number of args");
        }
        int firstArgument = 3 + (int) count;
        List<Bytes> keys = request.subList(3, firstArgument);
        int slot =
                keys.isEmpty()
                        ? ownSlot()
                        : new DataRequests(valueBytesMax, spansSlots).firstSlot(keys);
        Bytes script = isNamed ? scripts.find(CommandSpec.lower(request.get(1))) : request.get(1);
        if (script == null) {
            throw RefusedException.because("NOSCRIPT No matching script. Please use EVAL.");
        }
        if (!isNamed) {
            scripts.add(script);
        }
        List<Bytes> arguments = request.subList(firstArgument, request.size());
        ScriptCall call = new ScriptCall(slot, script, keys, arguments, valueBytesMax, permissions);
        KvWrite.Step step =
                client.spec().has(CommandFlag.READONLY)
                        ? new KvWrite.Step.Ask(new KvQuery.RunScript(call))
                        : new KvWrite.Step.Change(new KvWrite.RunScript(call));
        return spansSlots ? Plan.overAnySlots(slot, step) : Plan.of(slot, step);
    }

    /// A slot that this node leads, if there is one, so that the client is not redirected.
    private int ownSlot() {
        return Math.max(0, scope.get().next(0)) * KeySlot.PER_VSHARD;
    }

    private Reply script(List<Bytes> request) throws RefusedException {
        String subcommand = CommandSpec.lower(request.get(1));
        List<Bytes> rest = request.subList(2, request.size());
        return switch (subcommand) {
            case "load" -> {
                if (rest.size() != 1) {
                    throw RefusedException.arity("script|load");
                }
                yield Reply.text(scripts.add(rest.getFirst()));
            }
            case "exists" -> {
                List<Reply> known = new ArrayList<>();
                for (Bytes name : rest) {
                    boolean isKnown = scripts.find(CommandSpec.lower(name)) != null;
                    known.add(new Reply.Int(isKnown ? 1 : 0));
                }
                yield new Reply.Sequence(known);
            }
            case "flush" -> {
                scripts.clear();
                yield Reply.OK;
            }
            case "kill" ->
                    throw RefusedException.because("NOTBUSY No scripts in execution right now.");
            default -> throw ClientSession.unknownSubcommand("SCRIPT", request.get(1));
        };
    }
}
