package dev.quorate.internal.entities;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// A failed attempt at a task, and the time of its next one: after the delay, and not before the
/// given log time.

record Reschedule(String cause, long delayMicros, long notBeforeMicros, TaskProgress progress) {
    /// The log time of the next attempt, if the failure is recorded at this one.
    long retryMicros(long micros) {
        return Math.max(micros + delayMicros, notBeforeMicros);
    }

    Bytes encode() {
        return progress.write(new BytesWriter().text(cause).i64(delayMicros).i64(notBeforeMicros))
                .finish();
    }

    static Reschedule decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        return new Reschedule(in.text(), in.i64(), in.i64(), TaskProgress.read(in));
    }
}
