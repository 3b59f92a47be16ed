package dev.quorate.api;

import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;

/// Answers the queries of a snapshot of the cluster. Implemented by the views of a [Viewable]
/// machine, or by a [TransactionalStateMachine] itself, which then answers while it is locked.
public interface MaskedReader {
    /// Answers a query as if only the keys of these slots existed. A group also holds keys that are
    /// arriving or have left, which another group counts.
    Bytes read(Bytes query, SlotSet mask);
}
