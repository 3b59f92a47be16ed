package dev.quorate.metadata;

import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.types.Bytes;
import org.jspecify.annotations.Nullable;

/// A change of the registry of group 0, or of the sessions and claims of clients.
public sealed interface RegistryChange extends MetadataEntry
        permits RegistryChange.Put,
                RegistryChange.Remove,
                RegistryChange.KeepSession,
                RegistryChange.EndSession,
                ClientChange {
    /// Value of `expected` for a change that does not depend on the present value.
    long ANY = -1;

    /// Value of `expected` if there must be no value yet.
    long ABSENT = 0;

    /// Creates or replaces a value.
    ///
    /// @param owner null for a value without an owner
    /// @param expected the [RegistryValue#changedIndex()] that the proposer has seen, [#ABSENT] or
    ///   [#ANY]; rejected when it differs
    record Put(
            RegistryKey key,
            Bytes content,
            @Nullable NodeBoot owner,
            long expected,
            UnknownFields unknown)
            implements RegistryChange {
        public Put {
            requireExpected(expected);
        }

        /// Creates an entry without unknown fields.
        public Put(RegistryKey key, Bytes content, @Nullable NodeBoot owner, long expected) {
            this(key, content, owner, expected, UnknownFields.NONE);
        }
    }

    /// Removes a value, if it exists.
    ///
    /// @param expected as for [Put]
    record Remove(RegistryKey key, long expected, UnknownFields unknown) implements RegistryChange {
        public Remove {
            requireExpected(expected);
        }

        /// Creates an entry without unknown fields.
        public Remove(RegistryKey key, long expected) {
            this(key, expected, UnknownFields.NONE);
        }
    }

    /// Begins or renews the session of a node: it expires this long after the entry.
    record KeepSession(NodeBoot boot, long micros, UnknownFields unknown)
            implements RegistryChange {
        public KeepSession {
            if (micros < 1 || micros > NodeSession.MICROS_MAX) {
                throw new IllegalArgumentException(
                        "a session lasts between 1 and %d µs, not %d"
                                .formatted(NodeSession.MICROS_MAX, micros));
            }
        }

        /// Creates an entry without unknown fields.
        public KeepSession(NodeBoot boot, long micros) {
            this(boot, micros, UnknownFields.NONE);
        }
    }

    /// Ends a session and removes the values that it owns.
    record EndSession(NodeBoot boot, Cause cause, UnknownFields unknown) implements RegistryChange {
        /// Why the session ends. The order is part of the format: append only.
        public enum Cause {
            /// The node has closed it.
            CLOSED,
            /// It has expired; rejected if it was renewed meanwhile.
            EXPIRED
        }

        /// Creates an entry without unknown fields.
        public EndSession(NodeBoot boot, Cause cause) {
            this(boot, cause, UnknownFields.NONE);
        }
    }

    private static void requireExpected(long expected) {
        if (expected < ANY) {
            throw new IllegalArgumentException("not the index of an entry: " + expected);
        }
    }
}
