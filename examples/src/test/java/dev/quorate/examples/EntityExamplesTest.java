package dev.quorate.examples;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.entities.Entities;
import dev.quorate.entities.EntityTester;
import dev.quorate.kvsim.EntitySimulation;
import dev.quorate.message.Refusal;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/// How an application tests its entities.
class EntityExamplesTest {
    @Test
    void aJobReturnsWhenItsLeaseEnds() {
        EntityTester<Long> queues = EntityTester.of(JobQueue.QUEUE);
        queues.ask("mail", new JobQueue.Add("send"));
        JobQueue.Job lost = queues.ask("mail", new JobQueue.Take(30));
        queues.advance(Duration.ofSeconds(30));
        assertThat(queues.ask("mail", new JobQueue.Take(30)).number()).isEqualTo(lost.number());
        assertThatThrownBy(() -> queues.ask("mail", new JobQueue.Done(lost.number(), lost.lease())))
                .isInstanceOf(Refusal.class);
    }

    static final class Counting implements EntitySimulation.Model {
        private long added;

        @Override
        public void next(EntitySimulation.Client client) {
            client.ask(Counter.COUNTER, "visits", new Counter.Add(1));
            added++;
        }

        @Override
        public void check(EntitySimulation.Client client) {
            assertThat(client.ask(Counter.COUNTER, "visits", new Counter.Add(0))).isEqualTo(added);
        }
    }

    @Test
    void everyAdditionCountsOnce() {
        EntitySimulation.of(Entities.of(Counter.COUNTER), Counting::new).seeds(1, 2).run();
    }
}
