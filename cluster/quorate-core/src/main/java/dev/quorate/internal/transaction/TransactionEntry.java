package dev.quorate.internal.transaction;

import dev.quorate.internal.types.Prefixes;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.List;

/// A step of a transaction, as an entry in a group's log (`docs/formats/transaction.md`). Each may
/// be repeated, however late. Its result is a [TransactionAnswer].
public sealed interface TransactionEntry {

    /// Creates a grant, if the slots are owned and the locks are free.
    ///
    /// @param queries answered with the grant
    record Lock(Attempt attempt, int number, LockSet locks, List<Bytes> queries)
            implements TransactionEntry {
        public Lock {
            if (locks.slots().isEmpty()) {
                throw new MalformedBytes("a lock on no slot");
            }
        }

        /// The slots in which it locks something.
        public SlotSet slots() {
            return locks.slots();
        }
    }

    /// Stores something under a grant before the commit.
    ///
    /// @param number from 1 on
    /// @param ahead a command that is applied at once; may be empty
    /// @param cleanUp a command that is applied if the grant ends without writes; may be empty
    /// @param part the next bytes of the grant's encoded [GrantWrites]
    record Stage(GrantId grant, int number, Bytes ahead, Bytes cleanUp, Bytes part)
            implements TransactionEntry {}

    /// To the home: decides, finishes this group's grants, and keeps the rest as an open commit.
    ///
    /// @param parts one for each grant
    record Commit(Attempt attempt, long timeMicros, List<Finish> parts)
            implements TransactionEntry {}

    /// Ends a grant, if it is held.
    ///
    /// @param timeMicros of the committed transaction; 0 if nothing is written, not even what is
    ///   staged
    /// @param writes the end of the encoded [GrantWrites], after the staged parts
    /// @param stages number of the grant's last [Stage]
    record Finish(GrantId grant, long timeMicros, Bytes writes, int stages)
            implements TransactionEntry {
        /// Ends a grant with writes that need no stage.
        public Finish(GrantId grant, long timeMicros, Bytes writes) {
            this(grant, timeMicros, writes, 0);
        }

        /// Ends a grant without writes.
        public Finish(GrantId grant) {
            this(grant, 0, Bytes.EMPTY);
        }

        /// Whether a group with this many stages has all that the writes need. Only a recovery
        /// loses stages.
        public boolean isCompleteWith(int keptStages) {
            return keptStages >= stages;
        }
    }

    /// To the home: removes open commits whose grants are all finished.
    record Close(List<Long> attempts) implements TransactionEntry {}

    /// To the home: decides against an attempt, unless it is decided.
    record Abort(Attempt attempt) implements TransactionEntry {}

    /// The log time of the committed transaction, after which this entry must lie (rule R33); 0 for
    /// a step without one.
    default long timeMicros() {
        return 0;
    }

    /// Encodes the entry.
    default Bytes encode() {
        return switch (this) {
            case Lock e ->
                    e.locks
                            .writeTo(
                                    e.attempt
                                            .writeTo(head(e.locks.isWhole() ? 1 : 7, 0))
                                            .i32(e.number))
                            .list(e.queries)
                            .finish();
            case Stage e ->
                    e.grant
                            .writeTo(head(2, 0))
                            .i32(e.number)
                            .bytes(e.ahead)
                            .bytes(e.cleanUp)
                            .bytes(e.part)
                            .finish();
            case Commit e -> {
                BytesWriter out = e.attempt.writeTo(head(3, e.timeMicros)).i32(e.parts.size());
                e.parts.forEach(
                        part -> part.grant.writeTo(out).bytes(part.writes).i32(part.stages));
                yield out.finish();
            }
            case Finish e ->
                    e.grant.writeTo(head(4, e.timeMicros)).bytes(e.writes).i32(e.stages).finish();
            case Close e -> {
                BytesWriter out = head(5, 0).i32(e.attempts.size());
                e.attempts.forEach(out::i64);
                yield out.finish();
            }
            case Abort e -> e.attempt.writeTo(head(6, 0)).finish();
        };
    }

    private static BytesWriter head(int kind, long timeMicros) {
        return new BytesWriter().u8(Prefixes.OfEntry.TRANSACTION.code()).u8(kind).i64(timeMicros);
    }

    /// Decodes what [#encode()] wrote.
    ///
    /// @throws IllegalArgumentException if it is no entry that this build knows
    static TransactionEntry decode(Bytes payload) {
        BytesReader in = new BytesReader(payload);
        int kind = in.u8() == Prefixes.OfEntry.TRANSACTION.code() ? in.u8() : 0;
        long timeMicros = in.i64();
        TransactionEntry entry =
                switch (kind) {
                    case 1, 7 ->
                            new Lock(
                                    Attempt.read(in),
                                    in.i32(),
                                    LockSet.read(in, kind == 1),
                                    in.list());
                    case 2 ->
                            new Stage(
                                    GrantId.read(in), in.i32(), in.bytes(), in.bytes(), in.bytes());
                    case 3 -> commit(in, timeMicros);
                    case 4 -> new Finish(GrantId.read(in), timeMicros, in.bytes(), in.i32());
                    case 5 -> close(in);
                    case 6 -> new Abort(Attempt.read(in));
                    default -> throw new MalformedBytes("a step of a transaction of kind " + kind);
                };
        in.end();
        return entry;
    }

    private static Commit commit(BytesReader in, long timeMicros) {
        Attempt attempt = Attempt.read(in);
        List<Finish> parts = new ArrayList<>();
        for (int left = in.count(GrantId.BYTES); left > 0; left--) {
            parts.add(new Finish(GrantId.read(in), timeMicros, in.bytes(), in.i32()));
        }
        return new Commit(attempt, timeMicros, parts);
    }

    private static Close close(BytesReader in) {
        List<Long> attempts = new ArrayList<>();
        for (int left = in.count(Long.BYTES); left > 0; left--) {
            attempts.add(in.i64());
        }
        return new Close(attempts);
    }
}
