package dev.quorate.spring;

import dev.quorate.node.Lifecycle;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;

/// Fails the liveness and readiness probes of the application once its node has failed or was
/// removed. Only a restart of the process helps then. Thread-safe.
final class NodeAvailability implements ApplicationListener<AvailabilityChangeEvent<?>> {
    private final ApplicationEventPublisher events;
    private volatile @Nullable Lifecycle end;

    /// @param ended that of the node
    NodeAvailability(CompletableFuture<Lifecycle> ended, ApplicationEventPublisher events) {
        this.events = events;
        var _ = ended.thenAccept(this::ended);
    }

    private void ended(Lifecycle last) {
        if (!(last instanceof Lifecycle.Stopped)) {
            end = last;
            publish(last);
        }
    }

    /// Spring Boot publishes the good states at the end of its start, which may follow the failure.
    @Override
    public void onApplicationEvent(AvailabilityChangeEvent<?> event) {
        Lifecycle last = end;
        if (last != null
                && (event.getState() == LivenessState.CORRECT
                        || event.getState() == ReadinessState.ACCEPTING_TRAFFIC)) {
            publish(last);
        }
    }

    private void publish(Lifecycle cause) {
        AvailabilityChangeEvent.publish(events, cause, LivenessState.BROKEN);
        AvailabilityChangeEvent.publish(events, cause, ReadinessState.REFUSING_TRAFFIC);
    }
}
