package dev.quorate.internal.node.supervision;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class NodeThreadsTest {
    private final NodeThreads threads = new NodeThreads();
    private final List<String> lost = new CopyOnWriteArrayList<>();

    @Test
    void firstThreadThatIsLostIsReportedWheneverThatWas() throws InterruptedException {
        Thread early = threads.start(() -> failing("quorate-early"));
        early.start();
        early.join();
        threads.onLoss(lost::add);
        Thread late = threads.start(() -> failing("quorate-late"));
        late.start();
        late.join();
        assertThat(lost).singleElement().asString().contains("quorate-early", "as asked");
    }

    @Test
    void threadsOfStateMachinesAreTheirOwnersBusiness() throws InterruptedException {
        List<String> reported = new CopyOnWriteArrayList<>();
        ThreadGroup owners =
                new ThreadGroup("owners") {
                    @Override
                    public void uncaughtException(Thread thread, Throwable failure) {
                        reported.add(thread.getName() + ": " + failure.getMessage());
                    }
                };
        Thread owner = new Thread(owners, this::loseWorker);
        owner.start();
        owner.join();
        assertThat(reported).containsExactly("worker: as asked");
        assertThat(lost).isEmpty();
    }

    @Test
    void failureToStartIsTheCallers() {
        IllegalStateException refused = new IllegalStateException("refused");
        assertThatThrownBy(() ->
                        threads.start(() -> {
                            throw refused;
                        }))
                .isSameAs(refused);
    }

    /// Runs in the group of the owners, so that no other test gets the uncaught exception.
    private void loseWorker() {
        NodeThreads nodeThreads = new NodeThreads();
        nodeThreads.onLoss(lost::add);
        Thread worker = nodeThreads.start(() -> failing("worker"));
        worker.start();
        try {
            worker.join();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Thread failing(String name) {
        return Thread.ofPlatform()
                .name(name)
                .unstarted(() -> {
                    throw new IllegalStateException("as asked");
                });
    }
}
