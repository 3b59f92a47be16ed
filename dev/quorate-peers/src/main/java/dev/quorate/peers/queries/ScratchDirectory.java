package dev.quorate.peers.queries;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.lucene.util.IOUtils;

/// A temporary directory that is removed when it is closed, or when the JVM is interrupted.
public final class ScratchDirectory implements AutoCloseable {
    private static final int ATTEMPTS = 5;

    private final Path path;

    public ScratchDirectory() throws IOException {
        path = Files.createTempDirectory("quorate-bench-");
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    public Path path() {
        return path;
    }

    /// Retries, because an interrupted node may still create files.
    @Override
    public void close() {
        for (int attempt = 1; Files.exists(path); attempt++) {
            try {
                IOUtils.rm(path);
            } catch (IOException failure) {
                if (attempt == ATTEMPTS) {
                    throw new UncheckedIOException(failure);
                }
            }
        }
    }
}
