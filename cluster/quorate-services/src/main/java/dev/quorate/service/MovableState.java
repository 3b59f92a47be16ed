package dev.quorate.service;

import java.util.Collection;
import org.jspecify.annotations.Nullable;

/// A [ServiceState] whose keys can move to other groups while clients use them: groups can then be
/// split, and get an even load.
///
/// Each command and query may use only the state of its own key, which includes what
/// [#wakeAtMicros] waits for. A map needs one line for each of these methods:
///
/// ```java
/// public Collection<String> keys() { return counts.keySet(); }
/// public Map<String, Long> save(String key) { return Map.of(key, counts.get(key)); }
/// public void add(Map<String, Long> saved) { counts.putAll(saved); }
/// public void remove(String key) { counts.remove(key); }
/// ```
public interface MovableState<
                C,
                Q extends @Nullable Object,
                A extends @Nullable Object,
                S extends @Nullable Object>
        extends ServiceState<C, Q, A, S> {
    /// All keys that have a state.
    ///
    /// Return the map's own `keySet()`: a copy makes moves slower.
    Collection<String> keys();

    /// The state as [#save()] would return it if there were no other key.
    S save(String key);

    /// Adds a key that another group has saved. It has no state here.
    void add(S saved);

    /// Removes a key that belongs to another group from now on; does nothing if it has no state.
    void remove(String key);
}
