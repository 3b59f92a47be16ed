package dev.quorate.internal.service;

import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.api.StateMachine.SnapshotWriter;

/// Temporary storage for an encoded state, which a node keeps outside its heap. It is written once,
/// and may then be read several times, also by another thread.
public interface Spool extends SnapshotWriter, AutoCloseable {
    /// The number of bytes written.
    long length();

    /// Reads from the beginning.
    SnapshotReader reader();

    @Override
    void close();

    /// A spool in the heap.
    static Spool inMemory() {
        return new MemorySpool();
    }
}
