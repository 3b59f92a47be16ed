package dev.quorate.api;

import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The replicated state of one group, implemented by the embedding application.
///
/// Every replica applies the same commands in the same order, so `apply` must be deterministic: its
/// only inputs are the state, the command and the entry's stamp. It must not read a clock, a random
/// source or anything outside the state.
///
/// Two methods never run at the same time for one group, and each call sees the effects of the
/// earlier ones. All come from one thread, unless [StateMachineFactory#mayChangeThreads]. Machines
/// of different groups may run in parallel.
///
/// Each method may throw [dev.quorate.internal.machine.GoneBack]: the machine is then closed and
/// reopened.
///
/// Any other exception of a machine or its factory has these effects:
///
/// - `open`, `apply`, `restore`, `flush`, `checkpoint`, `tickAtMicros`, `damage`, and the methods
///   of moves and transactions stop the replica until a snapshot replaces its state. A
///   `startSingle` that waits for the replica fails.
/// - `query`, `read`, `view` and `openExport` end that request, and `versionOf` rejects that write.
/// - The methods of a [Checkpoint] end that save or Raft snapshot; `scan` and `digestOf` end that
///   comparison.
/// - `keepOnly`, `versions` and `functions` fail the start of the node.
/// - `storedBytes`, `destroy` and `close` end nothing, except that an `OutOfMemoryError` in `close`
///   ends the node.
public interface StateMachine extends AutoCloseable {
    /// One committed entry, as passed to the machine.
    ///
    /// @param index position in the group's log; strictly increasing, with gaps where the log holds
    ///   entries of the library's own
    /// @param stampMicros the entry's log time, in microseconds since the epoch; strictly
    ///   increasing, equal on all replicas, the only clock that `apply` may use
    /// @param command the client's command; empty for a tick, which only advances log time
    /// @param rememberAs if not null, the name under which to keep the command's result, in the
    ///   same durable unit as its effects, so that a repetition gets the same answer (rule R20)
    /// @param forget names whose results are not needed any more
    public record Command(
            long index,
            long stampMicros,
            Bytes command,
            @Nullable Bytes rememberAs,
            List<Bytes> forget) {
        public Command {
            forget = List.copyOf(forget);
        }

        /// Creates a command whose result need not be kept.
        public Command(long index, long stampMicros, Bytes command) {
            this(index, stampMicros, command, null, List.of());
        }
    }

    /// A result that is kept.
    ///
    /// @param name as given in [Command#rememberAs()]
    public record Remembered(Bytes name, Bytes result) {}

    /// Receives the content of a snapshot, piece by piece.
    public interface SnapshotWriter {
        /// Appends bytes; the caller may reuse the array afterwards.
        ///
        /// @throws RuntimeException if the snapshot cannot be written; do not catch it
        void write(byte[] bytes, int offset, int length);
    }

    /// Returns the content of a snapshot in the same order; the pieces may have other lengths.
    public interface SnapshotReader {
        /// Reads up to `length` bytes.
        ///
        /// @return the number of bytes read; -1 at the end
        /// @throws RuntimeException if the snapshot cannot be read; do not catch it
        int read(byte[] bytes, int offset, int length);
    }

    /// An immutable view of the machine's state at one moment. Written once, on another thread than
    /// the machine's own, and then closed.
    public interface Checkpoint extends AutoCloseable {
        /// Writes the complete state, including the kept results.
        void writeTo(SnapshotWriter out);

        /// Checks that the state can be restored. Called before the node saves a machine that keeps
        /// nothing durable itself; after an exception it keeps the log instead.
        ///
        /// @throws UnloadableState if it cannot
        default void verify() {}

        @Override
        void close();
    }

    /// Context of a query.
    ///
    /// @param appliedIndex index of the last entry handed to [#apply]
    /// @param appliedMicros log time of that entry
    /// @param nowMicros the answering node's wall clock; for display only
    /// @param asOfMicros always [Long#MAX_VALUE]: a query reads the newest state
    public record QueryContext(
            long appliedIndex, long appliedMicros, long nowMicros, long asOfMicros) {}

    /// The last index whose effects would survive a crash now, with all earlier ones and no later
    /// ones; `0` for a new machine.
    ///
    /// Called when the machine is opened (replay starts after this index) and after each [#flush].
    /// The state and this index must be one durable unit (rule R3).
    long durableApplied();

    /// Applies committed commands in order, at most once each.
    ///
    /// A command that is invalid for every build must be answered with an error *result*, the same
    /// on every replica. A command that only a newer build can support is an [UnknownCommand]. Any
    /// other exception means that this replica cannot apply any more: the group stops applying
    /// here, reports it and skips nothing, until a snapshot replaces the state.
    ///
    /// @return one result per command, in order; tick results are ignored
    /// @throws UnknownCommand if a command needs another build
    /// @throws StorageFull if the disk is full: the same commands are passed again later
    List<Bytes> apply(List<Command> commands);

    /// Applies the first commands, at least one, like [#apply]. The node calls this method, and
    /// passes the rest in the next call: small commands may have large results, which must fit in
    /// memory.
    ///
    /// The default applies up to 256 commands. A machine whose results may exceed about 64 KiB
    /// should override it, and stop once they have `resultBytesMax` together.
    ///
    /// @return the results of the applied commands
    default List<Bytes> applyFirst(List<Command> commands, long resultBytesMax) {
        List<Command> first = commands.subList(0, Math.min(commands.size(), 256));
        @Nullable List<Bytes> results = apply(first);
        if (results == null) {
            throw new IllegalStateException("the state machine returned null from apply");
        }
        if (results.size() != first.size()) {
            throw new IllegalStateException(
                    "the state machine answered %d commands with %d results"
                            .formatted(first.size(), results.size()));
        }
        return results;
    }

    /// Answers a read from the applied state without changing it.
    ///
    /// Queries that begin with 0xFC or 0xFD, a length of four bytes and one of five texts
    /// `dev.quorate.…` are reserved: their callers get `INVALID`.
    Bytes query(Bytes query, QueryContext context);

    /// The log time at which the machine needs a tick, or [Long#MAX_VALUE]. Read after each batch,
    /// so that expiry happens at the same position of the log on every replica.
    default long tickAtMicros() {
        return Long.MAX_VALUE;
    }

    /// Whether the machine itself ensures that its ticks end, as when each does a part of a long
    /// clean-up. Otherwise, after 1,000 ticks in a row that do not advance [#tickAtMicros], the
    /// node reports the machine and gives it one tick a second.
    default boolean limitsTicks() {
        return false;
    }

    /// Passes the node's log, for failures that the machine turns into results; they also show in
    /// `health`. Called once, after the machine is opened.
    default void logTo(BiConsumer<String, Throwable> warnings) {}

    /// Describes damage that a read has found in the stored state, on any thread; empty for none.
    /// The replica then stops as after an exception of [#apply], until a snapshot replaces its
    /// state. Called often, so it must be cheap.
    default String damage() {
        return "";
    }

    /// The kept results, in any order. Read when the machine is opened and after [#restore].
    List<Remembered> remembered();

    /// Creates a checkpoint of the state. Must be cheap: nothing is copied on this thread.
    Checkpoint checkpoint();

    /// Opens a view of the present state, to compare it with the other replicas at the same log
    /// index. Must be cheap, like [#checkpoint]. An exception ends only the comparison.
    ///
    /// @return null if the machine does not support it: then only its results are compared
    default @Nullable StateScan scan() {
        return null;
    }

    /// Like [#scan()], by the rules of a cluster version that all replicas support.
    default @Nullable StateScan scan(int clusterVersion) {
        return scan();
    }

    /// Identifies the encoding of the rows of a scan. Only replicas with the same value are
    /// compared.
    default long stateFormat() {
        return 0;
    }

    /// Identifies the encoding of a command's result; must be 0 for commands from before cluster
    /// version 5. If results differ between replicas with different values, their states are
    /// compared instead.
    default long resultFormat(Bytes command) {
        return 0;
    }

    /// The digest by which the replicas' results of a command are compared. Called for each
    /// command. Override it if equal results can have different bytes.
    default long digestOf(Bytes command, Bytes result) {
        return Hash64.of(result);
    }

    /// Replaces the state with the checkpoint of another replica, durably and atomically: after a
    /// crash either the old or the new state is there, and [#durableApplied()] shows which (rule
    /// R4).
    ///
    /// @param index the value of [#durableApplied()] from now on
    /// @throws StorageFull if the disk is full: the same snapshot is passed again later
    void restore(long index, SnapshotReader in);

    /// Deletes the complete state durably, because the replica was removed from this node.
    /// [#close()] follows.
    void destroy();

    /// Makes everything applied so far durable. Blocking; called depending on the age and the
    /// amount of log entries that wait for it, never per command.
    ///
    /// @throws StorageFull if the disk is full: applied state must not be lost, and the call is
    ///   repeated later
    void flush();

    /// Like [#flush], but may return before the state is durable, and may leave out what was
    /// applied after [#prepareFlush]: [#durableApplied()] shows later what is durable. Called
    /// instead of [#flush] while the machine serves requests, which wait for the end of the call.
    ///
    /// @return whether everything applied so far is durable now; if not, the call is repeated later
    default boolean startFlush() {
        flush();
        return true;
    }

    /// Called before [#startFlush], usually so early that all machines of the node are prepared
    /// before the first is flushed. Machines that share a store pass their changes to it here, so
    /// that the first flush makes them durable for all.
    default void prepareFlush() {}

    /// Releases the machine's resources; does not imply a flush.
    @Override
    void close();
}
