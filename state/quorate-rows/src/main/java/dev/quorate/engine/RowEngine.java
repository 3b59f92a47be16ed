package dev.quorate.engine;

import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;

/// The storage engine of one group on one node. It executes commands and queries, and shows its
/// state as rows. From these, Quorate derives snapshots, moves of vShards, replica checks, backups,
/// point-in-time recovery and standbys.
///
/// A row has a vShard, a key and a value. What they mean is the engine's choice, such as a table's
/// name with a primary key, and the encoded columns. All state that results depend on must be in
/// rows, or follow from them, as an index does. Equal states must have equal rows on all nodes.
///
/// Changes are visible to this engine's own methods at once, and become durable with [#commit].
/// Calls never overlap, but may come from different threads.
///
/// An exception of [#query] ends only that query. After any other one, the engine is closed without
/// a commit, and the log still has all commands since the last one:
///
/// - After a [dev.quorate.api.StorageFull], or any exception while its disk is full, it is opened
///   again every few seconds, and gets these commands again.
/// - Otherwise the replica stops, and `health` names the exception. It continues after a restart,
///   or with the snapshot of another replica.
///
/// Commands and queries must not begin with a byte from 0xFC to 0xFF; no text in UTF-8 does.
public interface RowEngine extends AutoCloseable {
    /// Stands for the vShard of Quorate's own rows, such as the applied index and the results of
    /// sessions. The engine stores and lists them like any others, and does not interpret them.
    int OPAQUE = VShardId.COUNT;

    /// Executes a command, and returns its result.
    ///
    /// Every replica does that, so the effect may depend only on the rows, the command, the log
    /// time, and the part of the catalog that the write
    /// [requires][dev.quorate.node.Session#requiring]. Report a refusal, such as a duplicate key,
    /// in the result: an exception stops all replicas.
    ///
    /// It may read and change only rows of the command's vShards. The engine also has others, some
    /// of which are arriving or have left.
    Bytes execute(Bytes command, Execution execution);

    /// Answers a query from the rows of its vShards, and changes nothing.
    Bytes query(Bytes query);

    /// Lists the rows of a vShard by their keys, compared as unsigned bytes.
    ///
    /// @param vshard from 0 to 1,023, or [#OPAQUE]
    /// @param from the first key, if it exists
    void scan(int vshard, Bytes from, Visitor visitor);

    /// Stores or replaces a row, as another engine has listed it. It must not need the catalog.
    void put(int vshard, Bytes key, Bytes value);

    /// Removes a row, if it exists. It must not need the catalog.
    void remove(int vshard, Bytes key);

    /// Makes all changes since the last commit durable, atomically. Called every few seconds, after
    /// about 32 MiB of commands or rows, and before [#view].
    void commit();

    /// Opens a view of the last commit, which later changes do not affect. Must not copy the rows.
    View view();

    /// Releases the files, and discards the changes since the last commit. All views are closed.
    @Override
    void close();

    /// What a command knows and reports.
    interface Execution {
        /// The log time of the command, in microseconds since the epoch. It is equal on all
        /// replicas.
        long stampMicros();

        /// Names a row that the command inserts, changes or removes. Moves and the archive copy
        /// only named rows again; naming an unchanged one is harmless.
        void changed(int vshard, Bytes key);
    }

    /// Receives the rows of a scan. It does not call the engine.
    interface Visitor {
        /// Receives one row, and returns whether to continue.
        boolean row(Bytes key, Bytes value);
    }

    /// The rows at one moment. It is used beside its engine and other views, by one thread at a
    /// time.
    ///
    /// A [dev.quorate.query.GatherOperation] gets this object, so it can use further methods of the
    /// engine's own class.
    interface View extends AutoCloseable {
        /// See [RowEngine#scan].
        void scan(int vshard, Bytes from, Visitor visitor);

        @Override
        void close();
    }
}
