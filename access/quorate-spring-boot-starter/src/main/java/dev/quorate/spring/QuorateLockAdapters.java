package dev.quorate.spring;

import dev.quorate.lock.Locks;
import net.javacrumbs.shedlock.core.LockProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.integration.support.locks.LockRegistry;

/// Offers the locks of the client or the node to the libraries that are on the class path.
@AutoConfiguration(
        after = QuorateClientAutoConfiguration.class,
        afterName = "dev.quorate.spring.QuorateNodeAutoConfiguration")
public class QuorateLockAdapters {

    /// For Spring.
    public QuorateLockAdapters() {}

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockProvider.class)
    @ConditionalOnSingleCandidate(Locks.class)
    static class ForShedLock {
        @Bean
        @ConditionalOnMissingBean(LockProvider.class)
        QuorateLockProvider quorateLockProvider(Locks locks) {
            return new QuorateLockProvider(locks);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(LockRegistry.class)
    @ConditionalOnSingleCandidate(Locks.class)
    static class ForIntegration {
        @Bean
        @ConditionalOnMissingBean(LockRegistry.class)
        QuorateLockRegistry quorateLockRegistry(Locks locks) {
            return new QuorateLockRegistry(locks);
        }
    }
}
