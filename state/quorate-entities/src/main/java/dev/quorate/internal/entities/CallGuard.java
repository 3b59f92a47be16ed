package dev.quorate.internal.entities;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityException.Kind;
import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.entity.EntityType;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Confines a handle to its call (rule K1), counts its work (K5), and remembers what a handler must
/// not catch away (K2).
final class CallGuard {
    /// Frames that must fit on the stack before a row is read; the engine needs far fewer.
    private static final int SPARE_FRAMES = 256;

    private final EntityType type;
    private final Thread owner = Thread.currentThread();
    private volatile boolean isClosed;
    private int openMethods;
    private long readBytes;
    private long writtenBytes;

    /// Ends the call with the same result on all replicas.
    private @Nullable EntityException misuse;

    /// A failure of this engine, JVM or program. Other replicas may not have it.
    private @Nullable Throwable fatal;

    CallGuard(EntityType type) {
        this.type = type;
    }

    /// Runs a method of the handle.
    <T extends @Nullable Object> T use(Supplier<T> method) {
        if (isClosed || !owner.equals(Thread.currentThread())) {
            throw new EntityException(
                    Kind.HANDLE_CLOSED,
                    "a handle of "
                            + type
                            + " was used after its call, or on another thread: use it only in its"
                            + " handler");
        }
        throwIfFatal();
        if (misuse != null) {
            throw misuse;
        }
        openMethods++;
        try {
            return method.get();
        } catch (EntityException refused) {
            misuse = refused;
            throw refused;
        } catch (Error failure) {
            fatal = failure;
            throw failure;
        } finally {
            openMethods--;
        }
    }

    /// Refuses a handler's call to the cluster. The handle of a transaction fetches rows itself.
    void requireNoClusterCall() {
        if (openMethods == 0) {
            run(() -> {
                throw new EntityException(
                        Kind.HANDLER_FAILED,
                        "a handler of "
                                + type
                                + " has called the cluster, but may run several times: use a"
                                + " transaction to change several entities, or send a message or"
                                + " start a task with its handle");
            });
        }
    }

    /// Reads stored rows. A handler's recursion must not overflow the stack within the engine,
    /// whose caches would stay half changed.
    <T extends @Nullable Object> T access(Supplier<T> read) {
        requireSpareStack();
        return load(read);
    }

    /// Overflows the stack now, unless it has room for a read of the engine.
    static void requireSpareStack() {
        var _ = descend(SPARE_FRAMES);
    }

    private static int descend(int frames) {
        return frames == 0 ? 0 : descend(frames - 1) + 1;
    }

    /// Like [#use], for a method without a result.
    void run(Runnable method) {
        var _ =
                use(() -> {
                    method.run();
                    return true;
                });
    }

    /// Reads or decodes stored rows.
    <T extends @Nullable Object> T load(Supplier<T> access) {
        try {
            return access.get();
        } catch (EntityException limit) {
            throw limit;
        } catch (RuntimeException failure) {
            fatal = failure;
            throw failure;
        }
    }

    void read(long bytes) {
        readBytes += EntityLimits.ROW_BYTES + bytes;
        if (readBytes > EntityLimits.READ_BYTES) {
            throw tooMuch("reads more than " + EntityLimits.READ_BYTES + " bytes");
        }
    }

    void write(long bytes) {
        writtenBytes += EntityLimits.ROW_BYTES + bytes;
        if (writtenBytes > EntityLimits.WRITTEN_BYTES) {
            throw tooMuch("writes more than " + EntityLimits.WRITTEN_BYTES + " bytes");
        }
    }

    EntityException tooMuch(String what) {
        return new EntityException(
                Kind.TOO_LARGE,
                "one call of " + type + " " + what + ": divide the work among several messages");
    }

    /// Ends the call without a result, also if the handler catches this.
    UnknownCommand unsupported(String what) {
        UnknownCommand unsupported = new UnknownCommand("a handler of " + type + " " + what);
        fatal = unsupported;
        return unsupported;
    }

    String typeName() {
        return type.name();
    }

    long usedBytes() {
        return readBytes + writtenBytes;
    }

    /// Ends the call, and throws a fatal failure again.
    ///
    /// @return the error that is the call's result; null for none
    @Nullable EntityException close() {
        isClosed = true;
        throwIfFatal();
        return misuse;
    }

    private void throwIfFatal() {
        if (fatal instanceof Error error) {
            throw error;
        }
        if (fatal instanceof RuntimeException exception) {
            throw exception;
        }
    }
}
