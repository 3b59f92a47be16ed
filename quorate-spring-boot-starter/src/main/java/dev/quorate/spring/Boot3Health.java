package dev.quorate.spring;

import dev.quorate.client.QuorateClient;
import dev.quorate.node.Quorate;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/// The health indicators for Spring Boot 3.
final class Boot3Health {
    private Boot3Health() {}

    private static Health of(HealthState state) {
        return (state.isUp() ? Health.up() : Health.down()).withDetails(state.details()).build();
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class OfClient {
        @Bean
        @ConditionalOnMissingBean(name = "quorateClientHealthIndicator")
        HealthIndicator quorateClientHealthIndicator(QuorateClient client) {
            return () -> of(HealthState.of(client));
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static class OfNode {
        @Bean
        @ConditionalOnMissingBean(name = "quorateHealthIndicator")
        HealthIndicator quorateHealthIndicator(Quorate node) {
            return () -> of(QuorateNodeAutoConfiguration.healthOf(node));
        }
    }
}
