package dev.quorate.node.call.stepped;

import dev.quorate.coordination.CallResult;
import dev.quorate.coordination.CoordinationCall;
import dev.quorate.coordination.CoordinationEffect;
import dev.quorate.coordination.Coordinator;
import dev.quorate.metadata.NodeBoot;
import dev.quorate.node.Scheduler;
import dev.quorate.node.call.RemoteParts;
import dev.quorate.node.runtime.MetadataPort;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The sequences of a node that has no thread for its [Coordinator], as in a simulator.
public final class SteppedSequences implements RemoteParts.Numbers {
    private final MachineDriver<Coordinator> driver;
    private final Map<Long, CompletableFuture<CallResult>> results = new HashMap<>();
    private long lastId;

    /// Creates the only coordinator of this start of the node.
    public SteppedSequences(MetadataPort zero, NodeBoot self, Scheduler scheduler) {
        driver =
                new MachineDriver<>(
                        zero,
                        scheduler,
                        turn -> scheduler.after(0, turn),
                        own ->
                                new Coordinator(
                                        self,
                                        own.now(),
                                        scheduler::randomId,
                                        effect -> execute(own, effect)));
    }

    private void execute(MachineDriver<Coordinator> own, CoordinationEffect effect) {
        if (effect instanceof CoordinationEffect.Propose propose) {
            own.send(propose);
        } else if (effect instanceof CoordinationEffect.Finished(long id, CallResult result)) {
            Objects.requireNonNull(results.remove(id)).complete(result);
        }
    }

    @Override
    public CompletableFuture<CallResult> call(CoordinationCall call, Duration limit) {
        CompletableFuture<CallResult> result = new CompletableFuture<>();
        driver.post(coordinator -> {
            results.put(++lastId, result);
            coordinator.start(lastId, call, limit);
        });
        return result;
    }
}
