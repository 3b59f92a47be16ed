package dev.quorate.internal.node.supervision;

import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// A running part of a node.
///
/// @param name one word
/// @param needs names of the subsystems that it depends on and that must stop later
/// @param stopWithin how long it may take to stop
/// @param stop stops it and returns when it has stopped
/// @param trouble why it does not work; empty if it does
public record Subsystem(
        String name,
        List<String> needs,
        Duration stopWithin,
        Runnable stop,
        Supplier<String> trouble) {
    public Subsystem {
        needs = List.copyOf(needs);
    }

    /// A subsystem without problems of its own: if it fails, the whole node fails.
    public static Subsystem of(
            String name, List<String> needs, Duration stopWithin, Runnable stop) {
        return new Subsystem(name, needs, stopWithin, stop, () -> "");
    }

    /// The subsystem with a source of temporary problems.
    public Subsystem troubledBy(Supplier<String> why) {
        return new Subsystem(name, needs, stopWithin, stop, why);
    }
}
