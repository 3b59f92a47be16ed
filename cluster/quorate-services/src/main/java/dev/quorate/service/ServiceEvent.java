package dev.quorate.service;

import dev.quorate.internal.service.EventKind;
import dev.quorate.types.VShardId;
import org.jspecify.annotations.Nullable;

/// Anything that changes the state of a service, as its watchers see it.
///
/// @param <C> commands
/// @param <A> their answers
public sealed interface ServiceEvent<C, A extends @Nullable Object>
        permits ServiceChange,
                ServiceEvent.Woken,
                ServiceEvent.Failed,
                ServiceEvent.Arriving,
                ServiceEvent.Left {
    /// The entry in the log of the group in which it happened.
    long index();

    /// That entry's log time.
    long stampMicros();

    /// [ServiceState#wake] has changed a key: read it. While the key moves, both groups may report
    /// the same timeout.
    ///
    /// @param key null if the service does not implement [ServiceState#keysDue]: then any key may
    ///   have changed, and a watch that is behind gets only the last such event
    record Woken<C, A extends @Nullable Object>(@Nullable String key, long index, long stampMicros)
            implements ServiceEvent<C, A> {}

    /// A command has ended with an exception other than [CommandRefused], and may have changed its
    /// key: read it.
    record Failed<C, A extends @Nullable Object>(String key, long index, long stampMicros)
            implements ServiceEvent<C, A> {}

    /// For watches of a group: the keys of a vShard begin to arrive. [Left] follows if the move is
    /// cancelled or begins again.
    record Arriving<C, A extends @Nullable Object>(VShardId vshard, long index, long stampMicros)
            implements ServiceEvent<C, A> {}

    /// For watches of a group: it has no keys of this vShard from now on.
    record Left<C, A extends @Nullable Object>(VShardId vshard, long index, long stampMicros)
            implements ServiceEvent<C, A> {}

    /// Decodes a change of a service.
    ///
    /// @throws IllegalArgumentException if this version of the program cannot decode it
    static <C, A extends @Nullable Object> ServiceEvent<C, A> of(
            Service<C, ?, A> service, Change change) {
        return EventKind.isCommand(change)
                ? ServiceChange.of(service, change)
                : EventKind.decode(change);
    }
}
