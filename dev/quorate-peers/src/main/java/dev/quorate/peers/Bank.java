package dev.quorate.peers;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A system with transactions. Its accounts begin at 0. Methods block.
interface Bank extends PeerSystem {
    int ACCOUNTS = 100_000;

    /// Moves one unit, serializably. Retries after a conflict.
    void transfer(int from, int to);

    /// Runs a blocking call as [PeerSystem#write] would.
    static void async(Runnable call, Consumer<@Nullable Throwable> done) {
        Thread.startVirtualThread(() -> {
            try {
                call.run();
                done.accept(null);
            } catch (RuntimeException failure) {
                done.accept(failure);
            }
        });
    }
}
