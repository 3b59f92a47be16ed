package dev.quorate.spring;

import dev.quorate.admin.NodeAdmin;
import dev.quorate.admin.NodeMetrics;
import dev.quorate.api.StateMachineFactory;
import dev.quorate.entities.DeclaredTable;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.internal.node.address.Addresses;
import dev.quorate.listener.QuorateListener;
import dev.quorate.node.Lifecycle;
import dev.quorate.node.PendingNode;
import dev.quorate.node.Procedures;
import dev.quorate.node.Quorate;
import dev.quorate.node.QuorateBuilder;
import dev.quorate.node.Unique;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.coordination.Coordination;
import dev.quorate.service.Service;
import dev.quorate.service.Services;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.availability.ApplicationAvailabilityAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;
import org.springframework.util.ClassUtils;
import org.springframework.util.function.SingletonSupplier;

/// Runs a node if `quorate.node.directory` is set. It hosts the beans that are entities or
/// services, and is closed after the beans that use it.
@AutoConfiguration(after = ApplicationAvailabilityAutoConfiguration.class)
@ConditionalOnClass(Quorate.class)
@ConditionalOnProperty("quorate.node.directory")
@EnableConfigurationProperties(QuorateNodeProperties.class)
public class QuorateNodeAutoConfiguration {

    /// For Spring.
    public QuorateNodeAutoConfiguration() {}

    /// Owns the node. Other beans get it through [#quorate].
    record StartedNode(Quorate node) implements AutoCloseable {
        static final String NAME = "quorateNode";

        @Override
        public void close() {
            node.close();
        }
    }

    @Bean(StartedNode.NAME)
    @ConditionalOnMissingBean(Quorate.class)
    StartedNode quorateNode(
            QuorateNodeProperties given,
            TemporaryNodeConfiguration.@Nullable TemporaryNode temporary,
            ObjectProvider<StateMachineFactory> factory,
            ObjectProvider<Entity<?>> entities,
            ObjectProvider<Service<?, ?, ?>> services,
            ObjectProvider<Procedures> procedures,
            ObjectProvider<ObservationRegistry> observations,
            ListableBeanFactory beans) {
        QuorateNodeProperties properties = temporary == null ? given : temporary.properties();
        QuorateBuilder builder =
                Quorate.builder(Path.of(properties.directory()))
                        .settings(properties.settings())
                        .machines(
                                factory.getIfAvailable(() ->
                                        machinesOf(
                                                entities.stream().toList(),
                                                services.stream().toList(),
                                                beans)));
        Optional.ofNullable(properties.cluster()).ifPresent(builder::cluster);
        Optional.ofNullable(properties.secret()).map(Path::of).ifPresent(builder::secret);
        if (!properties.founders().isEmpty()) {
            builder.founders(properties.founders());
        }
        procedures.orderedStream().forEach(builder::procedures);
        observations.ifUnique(builder::observations);
        PendingNode pending = builder.begin();
        // Spring's own hook waits for the end of the start, and so for the other founders
        Thread hook = new Thread(pending::close, "quorate-cancel-start");
        try {
            Runtime.getRuntime().addShutdownHook(hook);
            return new StartedNode(pending.await(properties.startTimeout()));
        } catch (RuntimeException failure) {
            pending.close();
            // the node may have become ready just now
            var _ = pending.ready().thenAccept(Quorate::close);
            throw failure;
        } finally {
            remove(hook);
        }
    }

    /// It exists before the node, so the beans of entities may use beans that inject it.
    @Bean(destroyMethod = "")
    @ConditionalOnMissingBean
    Quorate quorate(ObjectProvider<StartedNode> started, ConfigurableListableBeanFactory beans) {
        beans.registerDependentBean(StartedNode.NAME, "quorate");
        return Quorate.deferred(
                SingletonSupplier.of(() -> started.getObject().node().internal())::obtain);
    }

    private static void remove(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException _) {
            // the JVM ends already, and the hook runs
        }
    }

    @Bean
    @Lazy(false)
    NodeAvailability quorateAvailability(Quorate node, ApplicationEventPublisher events) {
        return new NodeAvailability(node.ended(), events);
    }

    private static StateMachineFactory machinesOf(
            List<Entity<?>> entities, List<Service<?, ?, ?>> services, ListableBeanFactory beans) {
        if (entities.isEmpty()) {
            return Services.of(services.toArray(new Service<?, ?, ?>[0]));
        }
        if (!services.isEmpty()) {
            throw new IllegalStateException(
                    "a node hosts entities or services, and there are beans of both: turn "
                            + services
                            + " into entities with ServiceAdapter");
        }
        require("dev.quorate.entities.Entities", "quorate-entities", "the beans " + entities);
        return OnDisk.of(entities, beans);
    }

    private static void require(String className, String artifact, String user) {
        if (!ClassUtils.isPresent(className, QuorateNodeAutoConfiguration.class.getClassLoader())) {
            throw new IllegalStateException(
                    "add dev.quorate:" + artifact + " to the dependencies, for " + user);
        }
    }

    /// Loaded only if `quorate-entities` is there.
    private static final class OnDisk {
        private OnDisk() {}

        static StateMachineFactory of(List<Entity<?>> entities, ListableBeanFactory beans) {
            Stream<Entity<?>> unique =
                    beans.getBeanProvider(Unique.class).stream().map(Unique::entity);
            return Entities.of(
                            Stream.concat(entities.stream(), unique)
                                    .distinct()
                                    .toArray(Entity<?>[]::new))
                    .with(
                            beans.getBeanProvider(DeclaredTable.class).stream()
                                    .toArray(DeclaredTable[]::new));
        }
    }

    @Bean(TaskBeans.NAME)
    TaskBeans quorateTasks(Quorate node, ConfigurableApplicationContext context) {
        return new TaskBeans(node, context);
    }

    /// The node closes it.
    @Bean(destroyMethod = "")
    Coordination quorateCoordination(Quorate node) {
        return node.coordination();
    }

    /// No bean needs it, so lazy initialization would never open the ports.
    @Bean
    @Lazy(false)
    NodePorts quoratePorts(Quorate node) throws IOException {
        NodePorts ports = new NodePorts(node, new ArrayDeque<>());
        QuorateConfig.Doors addresses = node.config().doors();
        try {
            if (!addresses.admin().isEmpty()) {
                require("dev.quorate.admin.NodeAdmin", "quorate-admin", "the setting admin.listen");
                InetSocketAddress given = Addresses.parse(addresses.admin());
                InetSocketAddress address =
                        new InetSocketAddress(given.getHostString(), given.getPort());
                ports.closers()
                        .push(NodeAdmin.start(node, node.config().directory(), address)::close);
            }
            if (!addresses.redis().isEmpty() || !addresses.redisPlain().isEmpty()) {
                require(
                        "dev.quorate.listener.QuorateListener",
                        "quorate-listener",
                        "the settings redis.*");
                ports.closers().push(QuorateListener.start(node)::close);
            }
            return ports;
        } catch (IOException | RuntimeException failure) {
            ports.close();
            throw failure;
        }
    }

    /// The listeners for clients and operators, which serve until the node has handed over its
    /// groups.
    record NodePorts(Quorate node, Deque<Runnable> closers) implements AutoCloseable {
        @Override
        public void close() {
            node.drain();
            closers.forEach(Runnable::run);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class NodeHealth {
        @Bean
        @ConditionalOnMissingBean(name = "quorateHealthIndicator")
        HealthIndicator quorateHealthIndicator(Quorate node) {
            return () -> {
                Lifecycle state = node.lifecycle();
                String why =
                        state.serving() ? node.internal().health().whyNotReady() : state.describe();
                return (why.isEmpty() ? Health.up() : Health.down().withDetail("cause", why))
                        .withDetail("node", node.view().self().toString())
                        .withDetail("state", state.describe())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass({MeterBinder.class, NodeMetrics.class})
    static class NodeMeterBinder {
        @Bean
        @ConditionalOnMissingBean
        NodeMetrics quorateMetrics(Quorate node) {
            return new NodeMetrics(node, node.config().directory());
        }
    }
}
