package dev.quorate.internal.coordination;

import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.types.Unicode;
import dev.quorate.metadata.CatalogEntry;
import dev.quorate.metadata.DescriptorId;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.RegistryValue;
import dev.quorate.types.Bytes;
import dev.quorate.types.RequestId;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// What an application asks of a [Coordinator]. Each call ends with one [CallResult].
///
/// A successful [Lock], [Enlist] or [Hold] creates a *holding*, which has the id of the call and
/// ends with [CoordinationEffect.Lost].
public sealed interface CoordinationCall {
    /// Applies an entry at most once, and waits until this node's view includes the decision.
    /// Returns an index up to which the entry is included.
    record Commit(MetadataEntry entry) implements CoordinationCall {
        public Commit {
            // an entry that is too large must fail in the caller's thread
            var _ = MetadataCodec.encode(new CatalogEntry.Once(new RequestId(0, 0), entry));
        }
    }

    /// Waits for a lock. Returns the fencing token.
    ///
    /// @param replyLimit how long group 0 may take to queue the request
    record Lock(String name, Duration replyLimit) implements CoordinationCall {
        public Lock {
            requireName(name);
        }
    }

    /// Creates a value that ends with this node's session, such as a candidacy. Returns the fencing
    /// token.
    record Enlist(String kind, String name, Bytes content) implements CoordinationCall {
        public Enlist {
            requireName(kind);
            requireName(name);
            RegistryValue.requireSize(content);
        }
    }

    /// Waits until the value of an [Enlist] is the oldest of its name.
    record AwaitFirst(long holding) implements CoordinationCall {}

    /// Waits until that many clients are at a barrier.
    record AwaitBarrier(String name, int parties) implements CoordinationCall {
        public AwaitBarrier {
            requireName(name);
            if (parties < 1) {
                throw new IllegalArgumentException("a barrier for " + parties + " parties");
            }
        }
    }

    /// Takes a lease on a version.
    record Hold(DescriptorId descriptor, long version) implements CoordinationCall {
        public Hold {
            requireVersion(descriptor, version);
        }
    }

    /// Waits until no lease on a version or an earlier one is left.
    record Drain(DescriptorId descriptor, long upToVersion) implements CoordinationCall {
        public Drain {
            requireVersion(descriptor, upToVersion);
        }
    }

    /// Takes consecutive numbers. Returns the first.
    ///
    /// @param sequence null for the surrogate keys
    record Take(@Nullable String sequence, long count) implements CoordinationCall {
        public Take {
            if (sequence != null) {
                requireName(sequence);
            }
            if (count < 1) {
                throw new IllegalArgumentException(
                        "at least one number can be taken, not " + count);
            }
        }
    }

    /// Returns the next number of the block that this node has taken of a sequence.
    record Next(String sequence) implements CoordinationCall {
        public Next {
            requireName(sequence);
        }
    }

    /// Removes a sequence, if it exists.
    record Drop(String sequence) implements CoordinationCall {
        public Drop {
            requireName(sequence);
        }
    }

    /// Ends a holding at once. If it has a value in the registry, waits for its removal, which
    /// continues after the limit.
    record Release(long holding) implements CoordinationCall {}

    /// Ends the calls and holdings of a scope, and refuses later ones.
    record Close(Scope scope) implements CoordinationCall {}

    /// The calls that are closed together.
    enum Scope {
        /// Locks, elections, barriers and announcements.
        SESSION,
        /// Leases and drains.
        LEASES,
        /// All others.
        ENTRIES
    }

    /// The scope of this call.
    default Scope scope() {
        return switch (this) {
            case Lock _, Enlist _, AwaitFirst _, AwaitBarrier _ -> Scope.SESSION;
            case Hold _, Drain _ -> Scope.LEASES;
            case Commit _, Take _, Next _, Drop _, Release _ -> Scope.ENTRIES;
            case Close(Scope closed) -> closed;
        };
    }

    private static void requireName(String name) {
        Unicode.require(new RegistryKey(name, name, "").name(), "a name");
    }

    private static void requireVersion(DescriptorId descriptor, long version) {
        Unicode.require(descriptor.kind(), "a name");
        Unicode.require(descriptor.name(), "a name");
        if (version < 0) {
            throw new IllegalArgumentException("a version must not be negative: " + version);
        }
    }
}
