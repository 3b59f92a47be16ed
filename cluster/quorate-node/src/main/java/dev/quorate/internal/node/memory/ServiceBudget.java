package dev.quorate.internal.node.memory;

import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.ServiceAlerts;
import dev.quorate.internal.metadata.ServiceAlerts.Level;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.node.ServiceSizes;
import dev.quorate.types.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which services are too large on this node, publishes that in group 0, and follows what
/// the other nodes publish (ADR 41). Thread-safe.
public final class ServiceBudget {
    private static final Logger LOG = LoggerFactory.getLogger(ServiceBudget.class);
    private static final long POLL_NANOS = 100_000_000;
    private static final Duration PROPOSAL = Duration.ofSeconds(2);

    /// Polls before the same alerts are proposed again.
    private static final int RETRY_POLLS = 10;

    private final GroupZero zero;
    private final NodeId self;
    private final Supplier<ServiceSizes> sizes;
    private final Predicate<NodeId> isLinked;
    private final Scheduler scheduler;

    // used by one poll at a time
    private SortedMap<String, Level> own = new TreeMap<>();
    private int pollsUntilRetry;
    private volatile Map<String, Excess> full = Map.of();
    private volatile boolean closed;

    /// A service is over the budget of a node.
    public record Excess(NodeId node, Level level) {}

    public ServiceBudget(
            GroupZero zero,
            NodeId self,
            Supplier<ServiceSizes> sizes,
            Predicate<NodeId> isLinked,
            Scheduler scheduler) {
        this.isLinked = isLinked;
        this.zero = zero;
        this.self = self;
        this.sizes = sizes;
        this.scheduler = scheduler;
    }

    /// Polls until [#close].
    public void start() {
        scheduler.after(
                POLL_NANOS,
                () -> {
                    if (!closed) {
                        try {
                            poll();
                        } finally {
                            start();
                        }
                    }
                });
    }

    public void close() {
        closed = true;
    }

    public ServiceSizes sizes() {
        return sizes.get();
    }

    /// Null if the service may grow.
    public @Nullable Excess excess(String service) {
        return full.get(service);
    }

    /// Only the largest services are limited at first, so that the others continue.
    static SortedMap<String, Level> levels(ServiceSizes sizes) {
        double used = sizes.totalBytes() / (double) Math.max(1, sizes.budgetBytes());
        long largest = sizes.bytes().values().stream().mapToLong(Long::longValue).max().orElse(0);
        SortedMap<String, Level> levels = new TreeMap<>();
        sizes.bytes()
                .forEach((service, bytes) -> {
                    if (used >= 1.1 && bytes >= largest / 20) {
                        levels.put(service, Level.OVERFULL);
                    } else if (used >= 0.7 && bytes >= largest / 2) {
                        levels.put(service, used >= 1 ? Level.FULL : Level.LARGE);
                    }
                });
        return levels;
    }

    private void poll() {
        ServiceSizes now = sizes.get();
        SortedMap<String, Level> levels = levels(now);
        if (!levels.equals(own)) {
            LOG.warn(
                    "Memory alerts of services changed to {}: they use {} of {} bytes",
                    levels,
                    now.totalBytes(),
                    now.budgetBytes());
            own = levels;
            pollsUntilRetry = 0;
        }
        ServiceAlerts alerts = new ServiceAlerts(zero.view());
        MetadataEntry entry = alerts.replacement(self, own);
        if (entry != null && pollsUntilRetry-- <= 0) {
            pollsUntilRetry = RETRY_POLLS;
            var _ = zero.submit(MetadataCodec.encode(entry), PROPOSAL);
        }
        full = excesses(alerts);
    }

    private Map<String, Excess> excesses(ServiceAlerts alerts) {
        Map<String, Excess> found = new HashMap<>();
        for (NodeInfo node : alerts.view().topology().nodes()) {
            NodeId id = node.id();
            // a node that is down could never withdraw its alert
            Map<String, Level> levels =
                    id.equals(self) ? own : isLinked.test(id) ? alerts.of(id) : Map.of();
            levels.forEach((service, level) -> {
                if (level == Level.OVERFULL
                        || (level == Level.FULL && !found.containsKey(service))) {
                    found.put(service, new Excess(id, level));
                }
            });
        }
        return found;
    }
}
