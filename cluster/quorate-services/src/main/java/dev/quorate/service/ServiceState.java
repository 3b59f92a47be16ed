package dev.quorate.service;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// The state that one group has of a service, in memory. Quorate saves it to disk, copies it to new
/// replicas, and restores it after a restart.
///
/// ```java
/// final class Counters implements ServiceState<Long, Void, Long, Map<String, Long>> {
///     private final Map<String, Long> counts = new TreeMap<>();
///
///     public Long apply(ServiceCommand<Long> add) {
///         return counts.merge(add.key(), add.command(), Long::sum);
///     }
///
///     public Long query(String key, Void query) {
///         return counts.getOrDefault(key, 0L);
///     }
///
///     public Map<String, Long> save() {
///         return counts;
///     }
///
///     public void load(Map<String, Long> saved) {
///         counts.putAll(saved);
///     }
/// }
/// ```
///
/// All replicas apply the same commands in the same order, and must get the same state: `apply` may
/// use nothing but the state and the command, no clock, no random numbers, no other system. One
/// thread at a time uses an instance.
///
/// @param <C> commands, which change the state
/// @param <Q> queries, which only read it
/// @param <A> answers to both
/// @param <S> the whole state, as it is saved
public interface ServiceState<
        C, Q extends @Nullable Object, A extends @Nullable Object, S extends @Nullable Object> {
    /// Applies a command.
    ///
    /// A [CommandRefused] must be thrown before anything has changed. Any other exception is
    /// logged, and the client learns that the command may be applied in part. Both must be thrown
    /// on every replica.
    ///
    /// @return the client's answer
    /// @throws CommandRefused if the command is not allowed
    A apply(ServiceCommand<C> command);

    /// Answers a query without changing anything.
    ///
    /// @throws CommandRefused if there is no answer
    /// @throws dev.quorate.api.NotYet if the answer depends on a change that has not happened yet:
    ///   the query waits, and is repeated after commands were applied
    A query(String key, Q query);

    /// The whole state. It is encoded before the next command is applied, so it need not be a copy.
    ///
    /// It is also called between saves, to estimate the size of the state.
    S save();

    /// Restores a state into a new instance. Called at most once, before anything else.
    void load(S saved);

    /// The log time at which [#wake] must be called, or [Long#MAX_VALUE]. Read after each command.
    default long wakeAtMicros() {
        return Long.MAX_VALUE;
    }

    /// Log time has passed [#wakeAtMicros]: for what happens without a command, such as an expiry.
    ///
    /// It must advance [#wakeAtMicros]. If it throws, or makes no progress 500 times in a row, the
    /// timer of this service is stopped, reported, and retried with backoff.
    ///
    /// Progress is a later [#wakeAtMicros], or fewer keys in a movable service. The time of the
    /// wake itself, or one that is decades ago, does not count as later. A stopped timer is retried
    /// after 1, 2, 4 and at most 32 seconds of log time. It runs normally again after a wake with
    /// progress, or when [#wakeAtMicros] is after the last wake.
    ///
    /// @param stampMicros log time
    default void wake(long stampMicros) {}

    /// The keys that [#wake] is about to change, in a deterministic order. Their watchers get a
    /// [ServiceEvent.Woken], and a move copies only them again.
    ///
    /// @param stampMicros the log time that `wake` is called with next
    /// @return null if any key may change
    default @Nullable Collection<String> keysDue(long stampMicros) {
        return null;
    }

    /// Whether a command is accepted without a trial while the service is over its memory budget.
    /// Only commands that free memory later, or leave a tombstone, need it.
    ///
    /// The trial applies the command to a copy of its key, or of the whole state if that is not
    /// movable, and accepts it unless the copy grows. If that part exceeds 256 KiB, the command
    /// must not enlarge an empty state.
    default boolean freesMemory(C command) {
        return false;
    }
}
