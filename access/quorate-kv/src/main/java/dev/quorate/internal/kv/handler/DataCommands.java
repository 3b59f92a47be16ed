package dev.quorate.internal.kv.handler;

import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.handler.CommandPlanner.Call;
import dev.quorate.internal.kv.route.ShardPlan;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.kv.state.DataRequests;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.kv.command.DataCall;
import dev.quorate.types.Bytes;
import java.util.List;

/// Plans requests with keys.
final class DataCommands {
    /// Plans one of [DataRequests#COMMANDS]. In a transaction it does not wait.
    Plan plan(Call call) throws RefusedException {
        CommandSpec spec = call.spec();
        List<Bytes> request =
                spec.name().equals("copy")
                        ? DatabaseCommands.withoutDatabase(call)
                        : call.request();
        ShardRoute route = call.server().route();
        int valueBytesMax = call.server().valueBytesMax();
        DataRequests inOneSlot = new DataRequests(valueBytesMax);
        boolean isQueued = call.transaction().isOpen();
        if (spec.group() == CommandGroup.PUBSUB) {
            DataCall message = inOneSlot.call(spec, request);
            // the connection counts the receivers while it waits for the delivery
            return new ShardPlan.Write(message.slot(), new KvWrite.Call(message));
        }
        if (spec.name().equals("mdump") && !isQueued && route.spansSlots()) {
            return call.server().keyTransfer().batches().planDump(spec, request);
        }
        boolean spansSlots = route.spansSlots();
        DataRequests requests = new DataRequests(valueBytesMax, spansSlots);
        List<Bytes> keys = spec.keys(request);
        int slot = requests.firstSlot(keys);
        KvWrite.Step step = requests.step(spec, request);
        if (isQueued) {
            return ShardPlan.of(slot, step);
        }
        boolean maySpan = spansSlots && (keys.size() > 1 || spec.patternOption(request) != null);
        if (maySpan) {
            call.server().rulesOf(call.session()).checkPatterns(spec, request);
        }
        return WaitingCommand.plan(
                call, maySpan ? ShardPlan.overAnySlots(slot, step) : ShardPlan.of(slot, step));
    }
}
