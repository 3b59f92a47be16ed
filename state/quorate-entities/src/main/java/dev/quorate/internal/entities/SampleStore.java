package dev.quorate.internal.entities;

import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// Where a node keeps the digests of its [Samples] between its runs.
public interface SampleStore {
    /// Empty if there are none.
    Bytes load() throws IOException;

    /// Replaces them.
    void save(Bytes digests) throws IOException;

    /// A store in a file.
    static SampleStore in(Path file) {
        return new SampleStore() {
            @Override
            public Bytes load() throws IOException {
                return Files.exists(file) ? Bytes.wrap(Files.readAllBytes(file)) : Bytes.EMPTY;
            }

            @Override
            public void save(Bytes digests) throws IOException {
                DurableFiles.replace(file, digests, DurableFiles.Readers.OWNER);
            }

            @Override
            public String toString() {
                return "the file " + file;
            }
        };
    }

    /// A store on the heap, for tests and simulations.
    static SampleStore onHeap() {
        AtomicReference<Bytes> content = new AtomicReference<>(Bytes.EMPTY);
        return new SampleStore() {
            @Override
            public Bytes load() {
                return Objects.requireNonNull(content.get());
            }

            @Override
            public void save(Bytes digests) {
                content.set(digests);
            }

            @Override
            public String toString() {
                return "the samples";
            }
        };
    }
}
