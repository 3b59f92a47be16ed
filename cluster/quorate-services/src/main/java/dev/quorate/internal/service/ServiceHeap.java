package dev.quorate.internal.service;

import java.util.Map;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// A machine that keeps the states of services in the heap, as its node measures it. Used on its
/// lane.
public interface ServiceHeap {
    /// Sets where states are kept while they are saved or loaded. Called once, after the machine is
    /// opened.
    void spoolTo(Supplier<Spool> spools);

    /// Roughly the bytes that were applied or loaded since the last [#measure]; 0 exactly if the
    /// sizes are unchanged.
    long unmeasuredBytes();

    /// The size of each service, by name; empty once the machine is closed.
    ///
    /// @param meter gives the heap that a result of [dev.quorate.service.ServiceState#save]
    ///   occupies
    Map<String, Long> measure(ToLongFunction<@Nullable Object> meter);

    /// Whether the state has data of cluster version 5 or later.
    boolean needsVersionFive();

    /// How many times its size a state needs in addition while it is saved. Any thread.
    int copiesPerSave();
}
