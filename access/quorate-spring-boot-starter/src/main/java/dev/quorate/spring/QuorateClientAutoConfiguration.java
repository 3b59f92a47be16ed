package dev.quorate.spring;

import dev.quorate.client.CallRejectedException;
import dev.quorate.client.ClientStats;
import dev.quorate.client.MessageCodec;
import dev.quorate.client.QuorateClient;
import dev.quorate.message.UnknownOutcomeException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import javax.net.ssl.SSLContext;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.type.AnnotatedTypeMetadata;

/// Creates a [QuorateClient] if `quorate.client.addresses` is set. It connects at its first call,
/// and is closed after the beans that use it.
@AutoConfiguration
@Conditional(QuorateClientAutoConfiguration.HasAddresses.class)
@EnableConfigurationProperties(QuorateClientProperties.class)
public class QuorateClientAutoConfiguration {

    /// For Spring.
    public QuorateClientAutoConfiguration() {}

    /// Unlike a condition on the property, it also finds a list in YAML.
    static final class HasAddresses implements Condition {
        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return Binder.get(context.getEnvironment())
                    .bind("quorate.client.addresses", String[].class)
                    .isBound();
        }
    }

    @Bean
    @ConditionalOnMissingBean
    QuorateClient quorateClient(
            QuorateClientProperties properties,
            ObjectProvider<SslBundles> bundles,
            ObjectProvider<MessageCodec> codec,
            ObjectProvider<ObservationRegistry> observations) {
        QuorateClient.Builder builder =
                QuorateClient.builder(
                        properties.addresses().stream()
                                .filter(one -> !one.isBlank())
                                .toArray(String[]::new));
        // a user without a password must not get the rights of the default user
        if (properties.password() != null || !List.of("", "default").contains(properties.user())) {
            builder.user(properties.user(), Objects.requireNonNullElse(properties.password(), ""));
        }
        Optional.ofNullable(properties.sslBundle())
                .filter(name -> !name.isEmpty())
                .ifPresent(name -> builder.renewedTls(currentContext(bundles.getObject(), name)));
        Optional.ofNullable(properties.deadline()).ifPresent(builder::deadline);
        Optional.ofNullable(properties.session()).ifPresent(builder::session);
        codec.ifAvailable(builder::codec);
        observations.ifUnique(builder::observations);
        return builder.build();
    }

    /// Spring replaces a bundle when it has reloaded its files.
    static Supplier<SSLContext> currentContext(SslBundles bundles, String name) {
        record Loaded(SslBundle bundle, SSLContext context) {
            Loaded(SslBundle bundle) {
                this(bundle, bundle.createSslContext());
            }
        }
        AtomicReference<Loaded> last = new AtomicReference<>(new Loaded(bundles.getBundle(name)));
        return () -> {
            SslBundle bundle = bundles.getBundle(name);
            return Objects.requireNonNull(
                            last.updateAndGet(
                                    old -> old.bundle().equals(bundle) ? old : new Loaded(bundle)))
                    .context();
        };
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class ClientHealth {
        @Bean
        @ConditionalOnMissingBean(name = "quorateClientHealthIndicator")
        HealthIndicator quorateClientHealthIndicator(QuorateClient client) {
            return () -> {
                try {
                    return Health.up()
                            .withDetail("cluster", client.ping(Duration.ofSeconds(2)))
                            .build();
                } catch (CallRejectedException | UnknownOutcomeException failure) {
                    return Health.down().withDetail("error", failure.toString()).build();
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    static class ClientMeters {
        @Bean
        MeterBinder quorateClientMetrics(QuorateClient client) {
            return registry -> {
                Map<String, ToDoubleFunction<ClientStats>> outcomes =
                        Map.of(
                                "replied",
                                ClientStats::replied,
                                "rejected",
                                ClientStats::rejected,
                                "unknown",
                                ClientStats::unknown);
                outcomes.forEach((outcome, count) ->
                        FunctionCounter.builder(
                                        "quorate.client.calls",
                                        client,
                                        one -> count.applyAsDouble(one.stats()))
                                .tag("outcome", outcome)
                                .register(registry));
                FunctionCounter.builder(
                                "quorate.client.retries",
                                client,
                                one -> (double) one.stats().retries())
                        .register(registry);
                FunctionCounter.builder(
                                "quorate.client.claims.lost",
                                client,
                                one -> (double) one.stats().lostClaims())
                        .register(registry);
                Gauge.builder(
                                "quorate.client.connections",
                                client,
                                one -> one.stats().connections())
                        .register(registry);
            };
        }
    }
}
