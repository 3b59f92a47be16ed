package dev.quorate.peers;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Repeats the requests of a file that `quorate bench` has written, so that etcd gets the same
/// workloads as the other stores. A request is a letter (`r`ead, `w`rite, or `m`odify: both) and
/// the number of its key.
final class TraceReplay implements ClosedLoop.Requests {
    private static final int REQUEST_BYTES = 1 + Integer.BYTES;

    private final EtcdSystem store;
    private final ByteBuffer trace;
    private final int count;
    private final AtomicInteger next;

    TraceReplay(EtcdSystem store, Path file) throws IOException {
        this.store = store;
        trace = ByteBuffer.wrap(Files.readAllBytes(file));
        count = trace.capacity() / REQUEST_BYTES;
        next = new AtomicInteger(ThreadLocalRandom.current().nextInt(count));
    }

    @Override
    public void start(int group, byte[] payload, Consumer<@Nullable Throwable> done) {
        int offset = Math.floorMod(next.getAndIncrement(), count) * REQUEST_BYTES;
        int key = trace.getInt(offset + 1);
        switch (trace.get(offset)) {
            case 'r' -> store.get(key, done);
            case 'w' -> store.put(key, payload, done);
            default ->
                    store.get(
                            key,
                            error -> {
                                if (error == null) {
                                    store.put(key, payload, done);
                                } else {
                                    done.accept(error);
                                }
                            });
        }
    }
}
