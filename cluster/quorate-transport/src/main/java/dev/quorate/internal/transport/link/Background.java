package dev.quorate.internal.transport.link;

import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.invoke.MethodHandle;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Threads for background work, such as snapshots and their transfers. On Linux they have a lower
/// CPU priority than threads that serve clients; on other systems all threads are equal.
public final class Background {
    private static final Logger LOG = LoggerFactory.getLogger(Background.class);
    private static final boolean LINUX = "Linux".equals(System.getProperty("os.name"));

    /// CPU share of about a tenth of an ordinary thread's, when both are busy.
    private static final int NICENESS = 10;

    private Background() {}

    /// Creates daemon threads whose names begin with `name`.
    public static ThreadFactory threads(String name) {
        ThreadFactory ordinary = new DefaultThreadFactory(name, true);
        return task ->
                ordinary.newThread(() -> {
                    giveWay();
                    task.run();
                });
    }

    /// Starts an event loop for background work.
    public static EventLoops loop(String name) {
        return EventLoops.start(1, threads(name));
    }

    /// Lowers the priority of the calling thread. Java's thread priorities have no effect on Linux
    /// unless the process was started with a flag.
    private static void giveWay() {
        if (!LINUX) {
            return;
        }
        try {
            int refused = (int) Niceness.SET.invokeExact(Niceness.OF_PROCESS, 0, NICENESS);
            if (refused != 0) {
                LOG.debug("the priority of a background thread could not be lowered");
            }
        } catch (Throwable impossible) {
            throw new IllegalStateException("a native call threw", impossible);
        }
    }

    /// The C library's `setpriority`. On Linux "process 0" is the calling thread: setpriority(2).
    @SuppressWarnings("restricted") // setpriority has no Java equivalent
    private static final class Niceness {
        static final int OF_PROCESS = 0;
        static final MethodHandle SET =
                Linker.nativeLinker()
                        .downcallHandle(
                                Linker.nativeLinker().defaultLookup().findOrThrow("setpriority"),
                                FunctionDescriptor.of(JAVA_INT, JAVA_INT, JAVA_INT, JAVA_INT));

        private Niceness() {}
    }
}
