package dev.quorate.examples;

import dev.quorate.kv.KvStateMachines;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/// Keeps the size of a node's row cache in a file, so that the soak can tell it from a leak. No
/// public method returns that size, hence the reflection.
final class SoakCacheSize {
    private static final long PERIOD_MILLIS = 200;

    private final AtomicLong used;
    private final Collection<?> spare;

    SoakCacheSize(KvStateMachines store) throws ReflectiveOperationException {
        Object memory = field(field(store.storage(), "reference"), "memory");
        used = (AtomicLong) field(memory, "used");
        spare = (Collection<?>) field(memory, "spare");
    }

    /// Writes the number of bytes again and again, until the process ends.
    void publishIn(Path file) {
        var _ =
                Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory())
                        .scheduleWithFixedDelay(
                                () -> write(file), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void write(Path file) {
        try {
            Path next = Files.writeString(Path.of(file + ".next"), Long.toString(bytes()));
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private long bytes() {
        synchronized (spare) {
            return used.get() + spare.stream().mapToLong(free -> ((byte[]) free).length).sum();
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
