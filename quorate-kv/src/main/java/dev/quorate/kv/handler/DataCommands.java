package dev.quorate.kv.handler;

import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.handler.CommandPlanner.Call;
import dev.quorate.kv.route.ShardPlan;
import dev.quorate.kv.route.ShardRoute;
import dev.quorate.kv.state.DataRequests;
import dev.quorate.listener.client.Plan;
import dev.quorate.listener.request.CommandGroup;
import dev.quorate.listener.request.CommandSpec;
import dev.quorate.listener.request.RefusedException;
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
