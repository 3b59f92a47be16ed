package dev.quorate.internal.listener.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.node.WriteTimes;
import dev.quorate.node.config.QuorateConfig.SlowLogSettings;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The latest commands that took long, for `SLOWLOG` and the admin interface. Thread-safe.
///
/// An entry has at most 32 arguments of 128 bytes, and no passwords.
public final class SlowLog {
    /// Upper limit of the number of entries: about 40 MiB with the longest arguments.
    static final int LENGTH_MAX = SlowLogSettings.LENGTH_MAX;

    private static final int ARGUMENTS_MAX = 32;
    private static final int ARGUMENT_BYTES_MAX = 128;
    private static final Bytes REDACTED = Bytes.utf8("(redacted)");

    private final Deque<Entry> entries = new ArrayDeque<>();
    private long nextId;
    private volatile long thresholdMicros;
    private volatile int lengthMax;

    /// A slow command.
    ///
    /// @param id counts up from 0 since the start of the server
    /// @param at when the command was received
    /// @param took until its answer was known
    /// @param times of the last attempt of a write; null if they were not measured
    /// @param group that executed it; null if it concerns several groups, or none
    /// @param client address of the client
    /// @param name that the client has given itself; may be empty
    /// @param arguments shortened, with the name of the command
    public record Entry(
            long id,
            Instant at,
            Duration took,
            @Nullable WriteTimes times,
            @Nullable GroupId group,
            String client,
            String name,
            List<Bytes> arguments) {
        public Entry {
            arguments = List.copyOf(arguments);
        }

        /// See [WriteTimes#waitedNanos]. Zero for reads.
        public Duration waited() {
            return times == null
                    ? Duration.ZERO
                    : Duration.ofNanos(times.waitedNanos(took.toNanos()));
        }
    }

    /// @param threshold shortest duration of an entry
    /// @param lengthMax number of entries that are kept
    SlowLog(Duration threshold, int lengthMax) {
        this.thresholdMicros = TimeUnit.NANOSECONDS.toMicros(threshold.toNanos());
        this.lengthMax = lengthMax;
    }

    /// Whether a command that took so long belongs in the log.
    public boolean isSlow(long nanos) {
        long micros = thresholdMicros;
        return micros >= 0 && nanos >= micros * 1_000;
    }

    /// Adds a command.
    ///
    /// @param spec null if the command is unknown
    /// @param nanos how long it took
    public void add(
            PendingAnswer command,
            @Nullable CommandSpec spec,
            long nanos,
            ConnectionContext session,
            @Nullable GroupId group) {
        List<Bytes> arguments = shorten(redact(spec, command.request()));
        Instant at = Instant.now().minusNanos(command.ageNanos());
        synchronized (this) {
            entries.addFirst(
                    new Entry(
                            nextId++,
                            at,
                            Duration.ofNanos(nanos),
                            command.times(),
                            group,
                            session.remote(),
                            session.name(),
                            arguments));
            trim();
        }
    }

    /// The entries, latest first.
    public synchronized List<Entry> entries() {
        return List.copyOf(entries);
    }

    public synchronized void reset() {
        entries.clear();
    }

    /// Shortest duration of an entry, in microseconds; negative if nothing is logged.
    public long thresholdMicros() {
        return thresholdMicros;
    }

    /// Changes the threshold until the next start.
    public void thresholdMicros(long micros) {
        thresholdMicros = Math.min(micros, Long.MAX_VALUE / 1_000);
    }

    public int lengthMax() {
        return lengthMax;
    }

    /// Changes the number of entries until the next start.
    ///
    /// @return false if it is out of range
    public synchronized boolean lengthMax(long length) {
        boolean allowed = length >= 0 && length <= LENGTH_MAX;
        if (allowed) {
            lengthMax = (int) length;
            trim();
        }
        return allowed;
    }

    private void trim() {
        while (entries.size() > lengthMax) {
            entries.removeLast();
        }
    }

    /// Replaces passwords, and all values of settings, because some are passwords in Redis.
    private static List<Bytes> redact(@Nullable CommandSpec spec, List<Bytes> request) {
        int shown = spec == null ? request.size() : spec.access().secretsFrom();
        List<Bytes> redacted = new ArrayList<>(request);
        for (int i = shown; i < redacted.size(); i++) {
            redacted.set(i, REDACTED);
        }
        return redacted;
    }

    private static List<Bytes> shorten(List<Bytes> request) {
        boolean isLong = request.size() > ARGUMENTS_MAX;
        List<Bytes> shortened = new ArrayList<>();
        Iterator<Bytes> next = request.iterator();
        while (next.hasNext() && shortened.size() < (isLong ? ARGUMENTS_MAX - 1 : ARGUMENTS_MAX)) {
            shortened.add(shorten(next.next()));
        }
        if (isLong) {
            int rest = request.size() - shortened.size();
            shortened.add(Bytes.utf8("... (" + rest + " more arguments)"));
        }
        return shortened;
    }

    private static Bytes shorten(Bytes argument) {
        if (argument.length() <= ARGUMENT_BYTES_MAX) {
            return argument;
        }
        byte[] note =
                ("... (" + (argument.length() - ARGUMENT_BYTES_MAX) + " more bytes)")
                        .getBytes(UTF_8);
        byte[] text = new byte[ARGUMENT_BYTES_MAX + note.length];
        argument.asBuffer().get(text, 0, ARGUMENT_BYTES_MAX);
        System.arraycopy(note, 0, text, ARGUMENT_BYTES_MAX, note.length);
        return Bytes.wrap(text);
    }
}
