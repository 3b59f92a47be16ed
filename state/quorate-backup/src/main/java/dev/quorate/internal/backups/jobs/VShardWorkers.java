package dev.quorate.internal.backups.jobs;

import dev.quorate.types.VShardId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/// Works on several vShards at a time.
final class VShardWorkers {
    private static final int AT_ONCE = 8;

    private VShardWorkers() {}

    /// Work on one vShard.
    interface ForVShard {
        String run(VShardId vshard) throws IOException;
    }

    /// Runs the work for each vShard, and ends at the first failure.
    ///
    /// @return the results in the same order
    static List<String> forAll(List<VShardId> vshards, ForVShard work) throws IOException {
        List<String> results = new ArrayList<>();
        try (ExecutorService workers =
                Executors.newFixedThreadPool(AT_ONCE, Thread.ofVirtual().factory())) {
            List<Future<String>> running = new ArrayList<>();
            for (VShardId vshard : vshards) {
                running.add(workers.submit(() -> work.run(vshard)));
            }
            try {
                for (Future<String> one : running) {
                    results.add(one.get());
                }
            } catch (ExecutionException failed) {
                workers.shutdownNow();
                if (failed.getCause() instanceof RuntimeException known) {
                    throw known;
                }
                if (failed.getCause() instanceof IOException known) {
                    throw known;
                }
                throw new IOException(String.valueOf(failed.getCause()), failed);
            } catch (InterruptedException stopping) {
                Thread.currentThread().interrupt();
                throw new IOException("interrupted", stopping);
            }
        }
        return results;
    }
}
