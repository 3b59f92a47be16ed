package dev.quorate.internal.node.runtime;

import dev.quorate.internal.storage.Disk;
import java.nio.ByteBuffer;
import java.util.List;

/// A [Disk] that measures how long each force takes.
///
/// @param forces records the durations; only one thread may force files
record TimedDisk(Disk disk, DurationRecorder forces) implements Disk {
    @Override
    public void force(String file) {
        long sinceNanos = System.nanoTime();
        disk.force(file);
        forces.record(System.nanoTime() - sinceNanos);
    }

    @Override
    public List<String> list() {
        return disk.list();
    }

    @Override
    public long size(String file) {
        return disk.size(file);
    }

    @Override
    public int read(String file, long offset, ByteBuffer target) {
        return disk.read(file, offset, target);
    }

    @Override
    public void preallocate(String file, long bytes) {
        disk.preallocate(file, bytes);
    }

    @Override
    public void write(String file, long offset, ByteBuffer content) {
        disk.write(file, offset, content);
    }

    @Override
    public boolean preallocate(String file, long bytes, long part) {
        return disk.preallocate(file, bytes, part);
    }

    @Override
    public void extend(String file, long offset, ByteBuffer content) {
        disk.extend(file, offset, content);
    }

    @Override
    public void rename(String from, String to) {
        disk.rename(from, to);
    }

    @Override
    public void delete(String file) {
        disk.delete(file);
    }

    @Override
    public void forceNames() {
        disk.forceNames();
    }
}
