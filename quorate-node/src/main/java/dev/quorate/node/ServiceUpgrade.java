package dev.quorate.node;

import dev.quorate.api.Outcome;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.NodeBoot;
import dev.quorate.metadata.ServiceVersions;
import dev.quorate.node.call.ClientNode;
import dev.quorate.node.identity.GroupZero;
import dev.quorate.types.ClusterVersion;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Announces the versions of this node's services, and holds requests back until their version is
/// active. [ServiceVersions] decides. Thread-safe.
final class ServiceUpgrade implements ClientNode.Versions {
    private static final Duration RETRY = Duration.ofMillis(200);

    private final GroupZero zero;
    private final NodeBoot self;
    private final Map<String, Integer> hosted;

    // versions that some request has waited for, by service
    private final Map<String, Integer> wanted = new ConcurrentHashMap<>();
    private final Thread proposer =
            Thread.ofVirtual().name("quorate-service-versions").unstarted(this::run);
    private volatile boolean closed;

    ServiceUpgrade(GroupZero zero, NodeBoot self, StateMachineFactory factory) {
        this.zero = zero;
        this.self = self;
        hosted = factory.versions();
    }

    void start() {
        proposer.start();
    }

    void close() {
        closed = true;
        proposer.interrupt();
    }

    /// Why this node cannot apply the commands of others; empty if it can.
    String trouble() {
        ServiceVersions versions = new ServiceVersions(zero.view());
        for (Map.Entry<String, Integer> service : hosted.entrySet()) {
            int active = versions.active(service.getKey());
            if (active > service.getValue()) {
                return "the cluster uses version %d of service %s, and this node has version %d: start it with the newer program"
                        .formatted(active, service.getKey(), service.getValue());
            }
        }
        return "";
    }

    private void run() {
        while (!closed) {
            MetadataView view = zero.view();
            ServiceVersions versions = new ServiceVersions(view);
            List<@Nullable MetadataEntry> entries = new ArrayList<>();
            hosted.forEach((service, version) ->
                    entries.add(versions.announcement(self, service, version)));
            for (String service : List.copyOf(wanted.keySet())) {
                entries.add(
                        versions.activation(
                                service, Objects.requireNonNull(wanted.remove(service))));
            }
            entries.removeIf(Objects::isNull);
            if (entries.isEmpty()) {
                LockSupport.park(this);
                continue;
            }
            if (view.version() >= ClusterVersion.V4) {
                entries.forEach(entry -> zero.propose(Objects.requireNonNull(entry)));
            }
            LockSupport.parkNanos(this, RETRY.toNanos());
        }
    }

    /// Sends a request as soon as the version that it needs is active.
    ///
    /// @param send gets the time that is left
    /// @param unsent gives the outcome if the version is not active within `limit`
    CompletableFuture<Outcome> whenActive(
            String service,
            int version,
            Duration limit,
            Function<Duration, CompletableFuture<Outcome>> send,
            Function<Outcome.Rejected, Outcome> unsent) {
        if (version == 1 || isActive(service, version)) {
            return send.apply(limit);
        }
        long untilNanos = System.nanoTime() + limit.toNanos();
        CompletableFuture<Outcome> outcome = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            while (!outcome.isDone()) {
                Duration left = Duration.ofNanos(untilNanos - System.nanoTime());
                if (closed || !left.isPositive()) {
                    outcome.complete(unsent.apply(rejection(service, version)));
                } else if (isActive(service, version)) {
                    forward(send, left, outcome);
                } else {
                    awaitActivation(service, version, left);
                }
            }
        });
        return outcome;
    }

    private static void forward(
            Function<Duration, CompletableFuture<Outcome>> send,
            Duration left,
            CompletableFuture<Outcome> outcome) {
        try {
            CompletableFuture<Outcome> sent = send.apply(left);
            GivingUp.on(sent, outcome).complete(sent.join());
        } catch (RuntimeException failure) {
            outcome.completeExceptionally(failure);
        }
    }

    private void awaitActivation(String service, int version, Duration left) {
        if (new ServiceVersions(zero.view()).activation(service, version) != null) {
            wanted.merge(service, version, Math::max);
            LockSupport.unpark(proposer);
        }
        LockSupport.parkNanos(this, Math.min(left.toNanos(), RETRY.toNanos() / 4));
    }

    @Override
    public void awaitActive(String service, int version, Duration limit) {
        long untilNanos = System.nanoTime() + limit.toNanos();
        while (!isActive(service, version)) {
            Duration left = Duration.ofNanos(untilNanos - System.nanoTime());
            if (closed || !left.isPositive() || Thread.currentThread().isInterrupted()) {
                throw new RejectedException(rejection(service, version));
            }
            awaitActivation(service, version, left);
        }
    }

    @Override
    public boolean isActive(String service, int version) {
        return new ServiceVersions(zero.view()).active(service) >= version;
    }

    private Outcome.Rejected rejection(String service, int version) {
        MetadataView view = zero.view();
        List<NodeId> lacking = new ServiceVersions(view).lacking(service, version);
        String why =
                view.version() < ClusterVersion.V4
                        ? "the cluster is below version 4: finalize its upgrade"
                        : lacking.isEmpty()
                                ? "group 0 has not activated it yet: retry"
                                : lacking + " do not have it: upgrade or remove these nodes";
        return new Outcome.Rejected(
                Outcome.Code.UNSUPPORTED,
                Outcome.Retry.LATER,
                /* leader= */ null,
                "the request needs version %d of service %s, and %s"
                        .formatted(version, service, why));
    }
}
