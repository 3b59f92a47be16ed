package dev.quorate.internal.kv.command;

import dev.quorate.kv.command.DataCall;
import dev.quorate.kv.command.Database;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.kv.command.ScriptCall;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Write to the key–value state. It is replicated through the log, so it contains everything that
/// affects its result, including limits: replicas must not use their own configuration.
public sealed interface KvWrite {
    /// SET and its variants.
    record Set(Bytes key, Bytes value, Condition condition, Answer answer, Expiry expiry)
            implements KvWrite {}

    /// SET with IFEQ or IFNE: compares the present value.
    ///
    /// @param equal whether the value must be equal to `expected`, or else not equal; a key that
    ///   does not exist is not equal
    /// @param answer [Answer#OK] or [Answer#OLD]
    record SetIf(
            Bytes key, Bytes value, boolean equal, Bytes expected, Answer answer, Expiry expiry)
            implements KvWrite {}

    /// DELEX with IFEQ or IFNE, as in [SetIf].
    record DeleteIf(Bytes key, boolean equal, Bytes expected) implements KvWrite {}

    /// DEL, UNLINK: answers the number of deleted keys.
    record Delete(List<Bytes> keys) implements KvWrite {
        public Delete {
            keys = List.copyOf(keys);
        }
    }

    /// INCR, DECR, INCRBY, DECRBY.
    record Increment(Bytes key, long delta) implements KvWrite {}

    /// APPEND.
    ///
    /// @param maxBytes largest allowed size of the resulting value
    record Append(Bytes key, Bytes suffix, int maxBytes) implements KvWrite {}

    /// MSET, MSETNX.
    ///
    /// @param keysAndValues keys and values, alternating
    /// @param condition [Condition#ALWAYS], or [Condition#IF_ABSENT] to set either all keys or none
    record SetMany(List<Bytes> keysAndValues, Condition condition) implements KvWrite {
        public SetMany {
            keysAndValues = List.copyOf(keysAndValues);
            if (keysAndValues.isEmpty() || keysAndValues.size() % 2 != 0) {
                throw new IllegalArgumentException(keysAndValues.size() + " keys and values");
            }
        }
    }

    /// GETDEL.
    record GetAndDelete(Bytes key) implements KvWrite {}

    /// GETEX with an option.
    record GetAndExpire(Bytes key, Expiry expiry) implements KvWrite {}

    /// EXPIRE and its variants.
    record Expire(Bytes key, Expiry expiry, boolean onlyIfNone, boolean onlyIfSome, Bound bound)
            implements KvWrite {}

    /// PERSIST.
    record Persist(Bytes key) implements KvWrite {}

    /// HSET, HMSET, HSETNX.
    ///
    /// @param namesAndValues names of fields and values, alternating
    /// @param answer [Answer#OK], or [Answer#NUMBER] for the number of new fields
    record HashSet(Bytes key, List<Bytes> namesAndValues, boolean onlyIfAbsent, Answer answer)
            implements KvWrite {
        public HashSet {
            namesAndValues = List.copyOf(namesAndValues);
            if (namesAndValues.isEmpty() || namesAndValues.size() % 2 != 0) {
                throw new IllegalArgumentException(namesAndValues.size() + " names and values");
            }
        }
    }

    /// HDEL: answers the number of removed fields.
    record HashDelete(Bytes key, List<Bytes> names) implements KvWrite {
        public HashDelete {
            names = List.copyOf(names);
        }
    }

    /// HINCRBY.
    record HashIncrement(Bytes key, Bytes name, long delta) implements KvWrite {}

    /// EVAL. A change of the interpreter, or of the commands in scripts, needs a new cluster
    /// version.
    record RunScript(ScriptCall call) implements KvWrite {}

    /// A command that the group parses itself.
    record Call(DataCall call) implements KvWrite {}

    /// FLUSHDB: removes some keys of the group; answered by a [KeyPage] without keys.
    ///
    /// @param from position in the first vShard; empty for its start
    /// @param max number of keys to remove at most
    /// @param database null for all, as always before cluster version 4
    record Clear(VShardSet vshards, Bytes from, int max, @Nullable Database database)
            implements KvWrite {
        /// Removes keys of all databases.
        public Clear(VShardSet vshards, Bytes from, int max) {
            this(vshards, from, max, null);
        }
    }

    /// Requirement on the key before the write.
    enum Condition {
        /// No requirement.
        ALWAYS,
        /// NX: the key must not exist.
        IF_ABSENT,
        /// XX: the key must exist.
        IF_PRESENT,
    }

    /// Form of the answer to a [Set].
    enum Answer {
        /// `OK`, or nil if the condition failed.
        OK,
        /// The previous value, or nil.
        OLD,
        /// `1`, or `0` if the condition failed.
        NUMBER,
    }

    /// Comparison of a new expiry with the present one; no expiry counts as infinite.
    enum Bound {
        /// No requirement.
        ANY,
        /// GT: the new expiry must be later.
        LATER,
        /// LT: the new expiry must be earlier.
        EARLIER,
    }

    /// EXEC: executes the steps if the watched keys are unchanged. Answers all their answers, or
    /// nil.
    record Transaction(List<Watched> watched, List<Step> steps) implements KvWrite {
        public Transaction {
            watched = List.copyOf(watched);
            steps = List.copyOf(steps);
        }
    }

    /// WATCH: the group keeps the versions of these keys for a while. The reply is that to
    /// [KvQuery.Versions].
    record KeepVersions(List<Bytes> keys) implements KvWrite {
        public KeepVersions {
            keys = List.copyOf(keys);
        }
    }

    /// WATCH: some keys as a client has seen them.
    ///
    /// @param fingerprint the answer to [KvQuery.Fingerprint], or the version of a single key
    record Watched(List<Bytes> keys, Bytes fingerprint) {
        public Watched {
            keys = List.copyOf(keys);
        }
    }

    /// A command of a transaction.
    sealed interface Step {
        /// Changes a key.
        record Change(KvWrite write) implements Step {}

        /// Reads a key.
        record Ask(KvQuery query) implements Step {}
    }

    /// Pipelined writes of one connection to one slot. They are executed in order, each with the
    /// result that it would have alone, until the limits of an entry are near. The reply has the
    /// encoded reply of each executed write, at least one.
    record Batch(List<KvWrite> writes) implements KvWrite {
        public Batch {
            writes = List.copyOf(writes);
        }
    }
}
