package dev.quorate.kv.command;

import dev.quorate.internal.service.WatchRequest;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardSet;
import java.util.List;

/// Query of the key–value state.
public sealed interface KvQuery {
    /// GET.
    record Get(Bytes key) implements KvQuery {}

    /// MGET.
    record GetMany(List<Bytes> keys) implements KvQuery {
        public GetMany {
            keys = List.copyOf(keys);
        }
    }

    /// EXISTS: a repeated key counts each time.
    record Exists(List<Bytes> keys) implements KvQuery {
        public Exists {
            keys = List.copyOf(keys);
        }
    }

    /// STRLEN.
    record Length(Bytes key) implements KvQuery {}

    /// GETRANGE: both ends are inclusive; negative positions count from the end.
    record Range(Bytes key, long first, long last) implements KvQuery {}

    /// TYPE.
    record Type(Bytes key) implements KvQuery {}

    /// TTL, PTTL, EXPIRETIME, PEXPIRETIME.
    record ExpiryOf(Bytes key, Form form) implements KvQuery {}

    /// Number of keys in the group, including expired ones that were not removed yet.
    record Size() implements KvQuery {}

    /// Like [Size], for those of the vShards that the group owns. Answered by
    /// [dev.quorate.internal.kv.command.DatabaseSizes].
    ///
    /// @param isAll whether they include all that the group has owned since the founding, so that
    ///   only the keys of vShards that have moved need to be visited
    /// @param withExpiring whether to estimate the keys that expire
    record Count(VShardSet vshards, boolean isAll, boolean withExpiring) implements KvQuery {}

    /// HGET, HMGET, HEXISTS, HSTRLEN.
    record Fields(Bytes key, List<Bytes> names, FieldForm form) implements KvQuery {
        public Fields {
            names = List.copyOf(names);
        }
    }

    /// HGETALL, HKEYS, HVALS, HLEN.
    record Hash(Bytes key, HashForm form) implements KvQuery {}

    /// HSCAN: answers a cursor and fields, like Redis.
    ///
    /// @param mark of the last field of the previous page
    ///   ([dev.quorate.internal.kv.command.KeyPage#mark]); 0 for the start
    /// @param rowsMax number of fields to visit at most
    /// @param pattern a [Glob]; empty for all fields
    /// @param namesOnly whether to leave out the values
    record HashPage(Bytes key, long mark, int rowsMax, Bytes pattern, boolean namesOnly)
            implements KvQuery {}

    /// EVAL_RO.
    record RunScript(ScriptCall call) implements KvQuery {}

    /// A command that the group parses itself. Those that wait are answered when they need not.
    record Call(DataCall call) implements KvQuery {}

    /// A hash value of the state of some keys, which changes with them. For RESTORE.
    record Fingerprint(List<Bytes> keys) implements KvQuery {
        public Fingerprint {
            keys = List.copyOf(keys);
        }
    }

    /// WATCH: the version of each key, in 8 bytes; nil if
    /// [dev.quorate.internal.kv.command.KvWrite.KeepVersions] is needed first.
    record Versions(List<Bytes> keys) implements KvQuery {
        public Versions {
            keys = List.copyOf(keys);
        }
    }

    /// What is answered about fields of a hash.
    enum FieldForm {
        /// The value of the first field.
        VALUE,
        /// The values of all.
        VALUES,
        /// Whether the first exists.
        EXISTS,
        /// The length of the first one's value.
        LENGTH,
    }

    /// What is answered about a whole hash.
    enum HashForm {
        /// The number of fields.
        COUNT,
        /// Names and values.
        ALL,
        /// Names.
        NAMES,
        /// Values.
        VALUES,
    }

    /// A page of the group's keys, for SCAN and KEYS; answered by a
    /// [dev.quorate.internal.kv.command.KeyPage].
    ///
    /// @param from position in the first vShard; empty for its start
    /// @param mark if not 0, the position is after the key with this mark
    ///   ([dev.quorate.internal.kv.command.KeyPage#mark]), which is at `from` or later
    /// @param rowsMax number of keys to visit at most
    /// @param pattern a [Glob]; empty for all keys
    /// @param type name of a type; empty for all
    record Page(
            VShardSet vshards,
            Bytes from,
            long mark,
            int rowsMax,
            Bytes pattern,
            Bytes type,
            Database database)
            implements KvQuery {}

    /// RANDOMKEY.
    record Random(VShardSet vshards, long seed, Database database) implements KvQuery {}

    /// The next changes of a key, also those from before a move; answered by a
    /// [dev.quorate.internal.service.WatchReply].
    record Follow(Bytes key, WatchRequest request) implements KvQuery {}

    /// What has changed after a log index; answered by a
    /// [dev.quorate.internal.service.ChangeReport], not by a [Reply].
    ///
    /// @param key empty for all keys of the group
    record Changes(Bytes key, long after) implements KvQuery {}

    /// The messages after a log index, answered as [Changes] with the channels as keys.
    ///
    /// @param namesLost whether the report may have a
    ///   [dev.quorate.internal.kv.command.PublishedMessage#placeholder] for each channel whose
    ///   messages are gone
    record Messages(long after, boolean namesLost) implements KvQuery {
        public Messages(long after) {
            this(after, /* namesLost= */ false);
        }
    }

    /// The log index of the last message in the group of a slot, once the slot is not locked.
    record LastMessage(int slot) implements KvQuery {}

    /// The events of keys after a log index, answered as [Changes]. The content is the names of the
    /// events, separated by commas.
    record Events(long after) implements KvQuery {}

    /// Format of an expiry in the answer.
    enum Form {
        /// TTL.
        SECONDS_LEFT,
        /// PTTL.
        MILLIS_LEFT,
        /// EXPIRETIME.
        AT_SECONDS,
        /// PEXPIRETIME.
        AT_MILLIS,
    }
}
