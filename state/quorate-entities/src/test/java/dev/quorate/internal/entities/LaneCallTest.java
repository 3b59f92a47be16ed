package dev.quorate.internal.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.internal.rows.engine.MemoryEngine;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.types.Bytes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class LaneCallTest {
    @Test
    void aCallThatIsAbandonedWhileItWaitsForRowsIsNotInterrupted() throws Exception {
        CompletableFuture<LaneCall> detached = new CompletableFuture<>();
        FutureTask<Boolean> handler =
                new FutureTask<>(() -> {
                    RowSource rows = new MemoryEngine();
                    LaneCall call =
                            new LaneCall(
                                    new LaneCall.Subject(
                                            EntityName.of("counter", "a"), "the message Add"),
                                    /* isRead= */ false,
                                    rows,
                                    () -> new LaneCall.View(rows, () -> {}),
                                    0);
                    while (!call.detach()) {
                        Thread.onSpinWait();
                    }
                    detached.complete(call);
                    assertThatThrownBy(() -> call.get(Bytes.EMPTY))
                            .hasMessageContaining("time limit");
                    boolean isInterrupted = Thread.interrupted();
                    var _ = call.end();
                    return isInterrupted;
                });
        Thread thread = Thread.ofPlatform().start(handler);
        LaneCall call = detached.get();
        await().until(() -> thread.getState() == Thread.State.WAITING);

        call.abandon();

        assertThat(handler.get())
                .as("an interrupt, which would be blamed on the handler")
                .isFalse();
    }
}
