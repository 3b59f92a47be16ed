package dev.quorate.internal.node.call.stepped;

import dev.quorate.internal.coordination.CallResult;
import dev.quorate.internal.coordination.CoordinationCall;
import dev.quorate.internal.coordination.CoordinationEffect;
import dev.quorate.internal.coordination.Coordinator;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.call.RemoteParts;
import dev.quorate.internal.node.runtime.MetadataPort;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The [Coordinator] of a node that has no thread for it, as in a simulator.
public final class SteppedCoordinator implements RemoteParts.Numbers {
    private final MachineDriver<Coordinator> driver;
    private final Map<Long, CompletableFuture<CallResult>> results = new HashMap<>();
    private final Map<Long, Runnable> losses = new HashMap<>();
    private long lastId;

    /// Creates the only coordinator of this start of the node.
    public SteppedCoordinator(MetadataPort zero, NodeBoot self, Scheduler scheduler) {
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
        } else if (effect instanceof CoordinationEffect.Lost(long holding)) {
            Optional.ofNullable(losses.remove(holding)).ifPresent(Runnable::run);
        }
    }

    @Override
    public CompletableFuture<CallResult> call(CoordinationCall call, Duration limit) {
        return call(call, limit, /* lost= */ null);
    }

    /// Begins a call that gets a holding.
    ///
    /// @param lost runs when that ends
    public CompletableFuture<CallResult> call(
            CoordinationCall call, Duration limit, @Nullable Runnable lost) {
        CompletableFuture<CallResult> result = new CompletableFuture<>();
        driver.post(coordinator -> {
            results.put(++lastId, result);
            if (lost != null) {
                losses.put(lastId, lost);
            }
            coordinator.start(lastId, call, limit);
        });
        return result;
    }
}
