package dev.quorate.internal.node.formation;

import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Remembers whether this node has been part of a majority after a recovery declared it lost (rule
/// U7). Its directory may then have acknowledged writes, so it must wait for its peers after a
/// restart, however long they take. Thread-safe.
public final class OutlastedRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(OutlastedRecovery.class);
    private static final Duration CONFIRMATION = Duration.ofSeconds(15);

    private final Path mark;
    private final GroupZero zero;
    private final AtomicBoolean isAsking = new AtomicBoolean();

    /// @param mark the file that exists once it has
    public OutlastedRecovery(Path mark, GroupZero zero) {
        this.mark = mark;
        this.zero = zero;
    }

    /// Takes the notice of a recovered node, and looks for a majority in the background.
    ///
    /// @return whether the notice must be ignored
    boolean ignoresNotice() {
        boolean isMarked = Files.exists(mark);
        if (!isMarked && isAsking.compareAndSet(false, true)) {
            Thread.ofVirtual().name("quorate-majority").start(this::markIfConfirmed);
        }
        return isMarked;
    }

    private void markIfConfirmed() {
        try {
            if (zero.confirmed(CONFIRMATION) != null) {
                DurableFiles.replace(mark, Bytes.EMPTY, DurableFiles.Readers.OWNER);
            }
        } catch (IOException | RuntimeException failure) {
            LOG.warn("Mark {} not written: {}", mark, failure.toString());
        } finally {
            isAsking.set(false);
        }
    }
}
