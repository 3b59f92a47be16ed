package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.internal.raft.Entry;
import dev.quorate.types.SlotSet;
import org.jspecify.annotations.Nullable;

/// The outcomes of a batch's entries.
interface Results {
    /// The outcome for the client that proposed the entry; called once for each entry, in order.
    Outcome of(Entry entry);

    /// The slots that the last entry needs, if transactions have kept it from being applied; else
    /// null.
    default @Nullable SlotSet locked() {
        return null;
    }

    /// Whether the last entry was not applied, and its message must run again.
    default boolean isStale() {
        return false;
    }
}
