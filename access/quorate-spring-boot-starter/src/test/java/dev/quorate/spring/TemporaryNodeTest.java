package dev.quorate.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.timeout;
import static org.mockito.Mockito.verify;

import dev.quorate.entity.Entity;
import dev.quorate.entity.TaskHandler;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

/// An application whose properties name a real cluster, in two contexts at once.
@Tag("full")
@SpringBootTest(
        classes = TemporaryNodeTest.Desk.class,
        properties = {
            "quorate.node.founders=127.0.0.1:1,127.0.0.1:2,127.0.0.1:3",
            "quorate.node.settings.admin.listen=127.0.0.1:1",
            "quorate.node.settings.limits.min-deadline=2m"
        })
@QuorateTest
class TemporaryNodeTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final Set<Path> DIRECTORIES = ConcurrentHashMap.newKeySet();
    private static final Semaphore BREAKPOINT = new Semaphore(0);

    record Open() implements Write<String> {}

    record Debug() implements Write<String> {}

    record Mail(String text) {}

    /// A bean that the entity uses, and that injects the node.
    record Texts(Quorate node) {
        String greeting() {
            return "hello";
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Texts.class)
    static class Desk {
        @Bean
        Entity<String> ticket(Texts texts) {
            return Entity.of("ticket", "")
                    .onWrite(Open.class, (one, _) -> one.start(new Mail(texts.greeting())))
                    .onWrite(
                            Debug.class,
                            (one, _) -> {
                                BREAKPOINT.acquireUninterruptibly();
                                return one.set("resumed");
                            });
        }

        @Bean
        TaskHandler<Mail> mailer() {
            return (_, _) -> null;
        }
    }

    @Autowired Texts texts;
    @Autowired Entity<String> ticket;

    @AfterAll
    static void theContextsHadTheirOwnDirectories() {
        assertThat(DIRECTORIES).hasSize(2);
    }

    @Test
    void aHandlerMayStopForLongerThanItsDeadline() {
        Quorate node = texts.node();
        DIRECTORIES.add(node.config().directory());
        CompletableFuture<String> reply =
                node.entity(ticket, "a").withDeadline(Duration.ofMillis(1)).askAsync(new Debug());
        await().atMost(LIMIT).until(BREAKPOINT::hasQueuedThreads);

        await().during(Duration.ofSeconds(2)).until(() -> !reply.isDone());
        BREAKPOINT.release();

        assertThat(reply.join()).isEqualTo("resumed");
    }

    @Nested
    @DirtiesContext
    class WithAMock {
        @MockitoBean TaskHandler<Mail> mailer;
        @Autowired Quorate node;

        @Test
        void theMockGetsTheTask() throws Exception {
            DIRECTORIES.add(node.config().directory());

            node.entity(ticket, "b").ask(new Open());

            verify(mailer, timeout(LIMIT.toMillis())).run(any(), eq(new Mail("hello")));
        }
    }
}
