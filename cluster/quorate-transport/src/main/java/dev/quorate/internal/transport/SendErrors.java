package dev.quorate.internal.transport;

import java.util.concurrent.atomic.LongAdder;

/// Counts the UDP packets that the operating system has refused to send, in this process.
public final class SendErrors {
    private static final LongAdder COUNT = new LongAdder();

    private SendErrors() {}

    /// Counts one failed send.
    public static void add() {
        COUNT.increment();
    }

    /// Number of failed sends since the process started.
    public static long count() {
        return COUNT.sum();
    }
}
