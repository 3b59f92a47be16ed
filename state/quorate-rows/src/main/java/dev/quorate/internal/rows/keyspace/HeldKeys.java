package dev.quorate.internal.rows.keyspace;

import dev.quorate.types.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a [Keyspace] at the coordinator of a transaction needs besides rows. Its keys are in any
/// groups, and their slots are locked on first use.
public interface HeldKeys {
    /// Whether a key with an expiry exists at the time of the present request.
    ///
    /// @param isUnsaved whether the present job has changed it
    boolean isLive(Bytes key, Cell cell, boolean isUnsaved);

    /// The data row of a key, perhaps without the value of a string; null if there is none.
    @Nullable Bytes header(Bytes key);

    /// See [KeyVersions#version].
    long version(Bytes key);

    /// Announces keys that the request may not have named, so that they are fetched together.
    void use(List<Bytes> keys);

    /// See [Receivers#count].
    long receivers(Bytes channel, boolean isSharded);

    /// The first of some consecutive stamps for a new collection.
    long newStamps(Bytes key, int count);

    /// Begins a collection whose elements are written before the commit.
    ///
    /// @throws LimitExceeded if the transaction must first run again, with locks of its own
    Stage stage(Bytes key);

    /// The elements of a collection that no key refers to yet.
    interface Stage {
        /// The first of its two stamps.
        long stamp();

        /// Adds an element.
        void add(long stamp, Bytes name, Bytes value);

        /// Writes the remaining elements.
        void finish();
    }
}
