package dev.quorate.query;

import java.util.List;

/// A [dev.quorate.api.StateMachineFactory] with functions that the node registers before it serves.
public interface QueryProvider {
    /// The functions.
    List<QueryFunction<?, ?>> functions();
}
