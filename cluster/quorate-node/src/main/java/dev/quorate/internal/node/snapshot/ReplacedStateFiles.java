package dev.quorate.internal.node.snapshot;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.internal.check.CheckMessage.Finding;
import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.internal.check.CheckMessage.Unable;
import dev.quorate.internal.lane.ReplacedStates;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.transport.link.Background;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Writes copies of states to `replaced/g<group>-<number>.state`, one at a time, on its own thread.
/// A file has exactly the bytes of the machine's checkpoint, and gets its name when it is durable.
/// Thread-safe.
public final class ReplacedStateFiles implements ReplacedStates, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacedStateFiles.class);

    /// One name for all copies, so that crashes leave at most one.
    private static final String UNFINISHED = "unfinished";

    private final NodeDirectory node;
    private final ExecutorService writer =
            Executors.newSingleThreadExecutor(Background.threads("quorate-replaced"));
    private final Map<Path, Finding> begun = new ConcurrentHashMap<>();
    private volatile boolean closed;

    public ReplacedStateFiles(NodeDirectory node) {
        this.node = node;
    }

    @Override
    public Finding keep(GroupId group, long number, Supplier<Checkpoint> state) {
        Path file = node.replaced(group, number);
        Finding known = begun.get(file);
        if (known != null) {
            return known;
        }
        if (Files.exists(file)) {
            return Stage.COPIED;
        }
        Checkpoint frozen = state.get();
        begun.put(file, Stage.WORKING);
        writer.execute(() -> {
            try (frozen) {
                write(frozen, file);
                begun.remove(file);
                LOG.info("Saved a copy of the state of {} in {}", group, file);
            } catch (IOException | RuntimeException failure) {
                begun.put(file, new Unable(file + " cannot be written: " + failure));
                LOG.warn("Copy of the state of {} to {} failed", group, file, failure);
            }
        });
        return Stage.WORKING;
    }

    private void write(Checkpoint state, Path file) throws IOException {
        Path directory = Files.createDirectories(node.replaced());
        Path unfinished = directory.resolve(UNFINISHED);
        try {
            try (OutputStream out = Files.newOutputStream(unfinished)) {
                state.writeTo((bytes, from, length) -> append(out, bytes, from, length));
            }
            DurableFiles.sync(unfinished);
            DurableFiles.rename(unfinished, file);
        } finally {
            Files.deleteIfExists(unfinished);
        }
        DurableFiles.sync(directory);
        DurableFiles.syncNameOf(directory);
    }

    private void append(OutputStream out, byte[] bytes, int from, int length) {
        if (closed) {
            throw new IllegalStateException("the node is stopping");
        }
        try {
            out.write(bytes, from, length);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// Cancels unfinished copies, and returns when their checkpoints are closed.
    @Override
    public void close() {
        closed = true;
        writer.close();
    }
}
