package dev.quorate.kv.handler;

import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.KvWrite;
import dev.quorate.kv.command.Reply;
import dev.quorate.kv.handler.CommandPlanner.Call;
import dev.quorate.kv.request.AcrossSlots;
import dev.quorate.kv.request.CommandGroup;
import dev.quorate.kv.request.CommandSpec;
import dev.quorate.kv.request.RefusedException;
import dev.quorate.kv.route.ListenerRole;
import dev.quorate.kv.route.Plan;
import dev.quorate.kv.state.DataRequests;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.util.List;

/// Plans requests with keys.
final class DataCommands {
    private final DataRequests requests;

    /// @param valueBytesMax longest value, in bytes
    DataCommands(int valueBytesMax) {
        this.requests = new DataRequests(valueBytesMax);
    }

    /// Plans one of [DataRequests#COMMANDS]. In a transaction it neither waits nor is divided.
    Plan plan(Call call) throws RefusedException {
        CommandSpec spec = call.spec();
        List<Bytes> request = call.request();
        if (call.transaction().isOpen()) {
            return inOneSlot(spec, request);
        }
        if (spec.group() == CommandGroup.PUBSUB) {
            return call.server().pubSub().publish(spec, requests.call(spec, request));
        }
        KeyTransfer transfer = call.server().keyTransfer();
        return switch (acrossSlots(call)) {
            case REFUSED ->
                    WaitingCommand.plan(
                            spec, request, inOneSlot(spec, request), call.server().route());
            case JOIN_SUM ->
                    SplitCommands.plan(
                            requests, spec, request, (_, replies) -> SplitCommands.sum(replies));
            case JOIN_VALUES -> SplitCommands.plan(requests, spec, request, SplitCommands::values);
            case JOIN_OK -> SplitCommands.plan(requests, spec, request, (_, _) -> Reply.OK);
            case COPY -> transfer.planCopy(request);
            case RENAME -> transfer.planRename(request, /* replaces= */ true);
            case RENAME_IF_ABSENT -> transfer.planRename(request, /* replaces= */ false);
        };
    }

    /// [AcrossSlots#REFUSED] unless the keys are in several slots, and may be.
    private static AcrossSlots acrossSlots(Call call) throws RefusedException {
        AcrossSlots way = call.spec().dispatch().acrossSlots();
        if (way == AcrossSlots.REFUSED || call.server().role() != ListenerRole.PLAIN) {
            return AcrossSlots.REFUSED;
        }
        List<Bytes> keys = call.spec().keys(call.request());
        DataRequests.checkLengths(keys);
        int slot = KeySlot.of(keys.getFirst().toByteArray());
        return keys.stream().allMatch(key -> KeySlot.of(key.toByteArray()) == slot)
                ? AcrossSlots.REFUSED
                : way;
    }

    private Plan.OnShard inOneSlot(CommandSpec spec, List<Bytes> request) throws RefusedException {
        if (!spec.hasKeys()) {
            DataCall message = requests.call(spec, request);
            return new Plan.Write(message.slot(), new KvWrite.Call(message));
        }
        return Plan.of(DataRequests.slotOf(spec.keys(request)), requests.step(spec, request));
    }
}
