package dev.quorate.service;

import dev.quorate.api.StateMachine;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.internal.service.DataVersion;
import dev.quorate.internal.service.ServiceHost;
import dev.quorate.internal.service.ServiceMachine;
import dev.quorate.internal.service.ServiceRequest;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.MalformedBytes;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The services that a node hosts. All of them share the groups of the cluster.
///
/// ```java
/// Quorate.start(config, Services.of(LEDGER, QUEUE));
/// ```
///
/// Every node must host the same services. To add one, restart the nodes one by one with it: its
/// requests wait until all nodes have it, and until its first command each node can be rolled back.
public final class Services implements StateMachineFactory, ServiceHost {
    private final TreeMap<String, Service<?, ?, ?>> services = new TreeMap<>();

    private Services(List<Service<?, ?, ?>> hosted) {
        for (Service<?, ?, ?> service : hosted) {
            if (services.put(service.name(), service) != null) {
                throw new IllegalArgumentException("there are two services " + service.name());
            }
        }
    }

    /// Hosts these services.
    public static Services of(Service<?, ?, ?>... services) {
        return new Services(List.of(services));
    }

    @Override
    public Services services() {
        return this;
    }

    /// The service with a name; null if it is not hosted.
    public @Nullable Service<?, ?, ?> named(String name) {
        return services.get(name);
    }

    /// The names of those that have a [TransactionalState].
    public List<String> transactional() {
        return services.values().stream()
                .filter(Service::isTransactional)
                .map(Service::name)
                .toList();
    }

    @Override
    public StateMachine open(GroupId group) {
        return new ServiceMachine(services.values());
    }

    @Override
    public SortedMap<String, Integer> versions() {
        SortedMap<String, Integer> versions = new TreeMap<>();
        services.forEach((name, service) -> versions.put(name, service.version()));
        return versions;
    }

    @Override
    public String whyNotMovable() {
        return services.values().stream()
                .filter(service -> !service.create().state().isMovable())
                .map(service -> "the state of " + service + " does not implement MovableState")
                .findFirst()
                .orElse("");
    }

    /// Commands of services or versions that this node does not host are refused while it leads.
    @Override
    public int versionOf(Bytes command) {
        try {
            Service<?, ?, ?> service = services.get(ServiceRequest.serviceOf(command));
            int version = ServiceRequest.versionOf(command);
            if (service == null || DataVersion.serviceVersion(version) > service.version()) {
                return UNKNOWN_VERSION;
            }
            return DataVersion.clusterVersion(version);
        } catch (MalformedBytes _) {
            return UNKNOWN_VERSION;
        }
    }

    @Override
    public boolean hasOwnRouting() {
        return true;
    }

    @Override
    public Optional<List<GroupId>> storedGroups() {
        return Optional.of(List.of());
    }
}
