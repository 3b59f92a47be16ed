package dev.quorate.internal.kv.handler;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.route.ShardPlan;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.script.CompiledScript;
import dev.quorate.internal.kv.transaction.SlotRequest;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// A client's call of a script, without the script: the node may have to fetch that first.
///
/// @param permissions of the user, who may lose some during that time
/// @param isReadOnly whether the command is `EVAL_RO` or `EVALSHA_RO`
record ScriptRequest(
        ShardRoute route,
        int slot,
        List<Bytes> keys,
        List<Bytes> arguments,
        int valueBytesMax,
        Supplier<Bytes> permissions,
        int database,
        boolean isReadOnly) {
    /// A text of at most this many bytes is logged as it is: a digest would save next to nothing.
    private static final int SHORT_TEXT_BYTES = 64;

    /// Plans the call of a script that may never be called again, so no vShard keeps it.
    ShardPlan.OnShard once(CompiledScript script) throws RefusedException {
        return plan(script, ScriptCall.ScriptMode.TEXT);
    }

    /// Plans the call of a script that the node had already.
    ShardPlan.OnShard repeated(CompiledScript script) throws RefusedException {
        int length = script.text().length();
        boolean isKept =
                !isReadOnly && length > SHORT_TEXT_BYTES && length <= ScriptCall.KEPT_BYTES_MAX;
        return plan(script, isKept ? ScriptCall.ScriptMode.KEEP : ScriptCall.ScriptMode.TEXT);
    }

    /// Runs a script on the plain port, as a transaction if it uses other slots. The future never
    /// fails.
    CompletableFuture<Reply> execute(CompiledScript script) {
        ShardPlan.OnShard plan;
        try {
            plan = repeated(script);
        } catch (RefusedException refused) {
            return CompletableFuture.completedFuture(refused.reply());
        }
        return route.execute(plan)
                .thenCompose(reply ->
                        reply instanceof Reply.OtherSlots
                                        || (plan instanceof ShardPlan.Read
                                                && reply instanceof Reply.Failure)
                                ? route.execute(
                                        new ShardPlan.Across(SlotRequest.of(slot, plan.step())))
                                : CompletableFuture.completedFuture(reply));
    }

    private ShardPlan.OnShard plan(CompiledScript script, ScriptCall.ScriptMode mode)
            throws RefusedException {
        if (isReadOnly && script.hasHeader() && !script.isReadOnly() && script.failure() == null) {
            throw RefusedException.because(
                    "ERR Can not execute a script with write flag using *_ro command.");
        }
        ScriptCall call =
                new ScriptCall(
                        slot,
                        script.text(),
                        keys,
                        arguments,
                        valueBytesMax,
                        permissions.get(),
                        database,
                        mode,
                        script.digest());
        KvWrite.Step step =
                isReadOnly
                        ? new KvWrite.Step.Ask(new KvQuery.RunScript(call))
                        : new KvWrite.Step.Change(new KvWrite.RunScript(call));
        return route.spansSlots() ? ShardPlan.overAnySlots(slot, step) : ShardPlan.of(slot, step);
    }
}
