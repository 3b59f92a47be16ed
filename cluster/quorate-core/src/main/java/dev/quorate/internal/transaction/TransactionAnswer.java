package dev.quorate.internal.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a [TransactionEntry] or a [SlotQuery].
///
/// @param index of the grant, or of the last entry that an observation includes
/// @param stampMicros log time of that entry
/// @param timerMicros log time before which no timer changes observed slots
/// @param values replies to the first queries; those that do not fit are left out
public record TransactionAnswer(
        Verdict verdict, long index, long stampMicros, long timerMicros, List<Bytes> values) {
    private static final List<Verdict> VERDICTS = List.of(Verdict.values());

    /// The first byte, and the only one that is equal on all replicas. The order is part of the
    /// format.
    public enum Verdict {
        /// Done. If a grant is named, it was held.
        DONE,
        /// The grant is not held, or the observed slots are locked or have changed.
        LOST,
        /// The attempt has committed. For an `Abort`: and its commit is still open.
        COMMITTED,
        /// The attempt will never commit.
        ABORTED,
        /// No write of the attempt is outstanding, and none will be. It may have committed.
        OVER
    }

    /// An answer without further fields.
    public static TransactionAnswer of(Verdict verdict) {
        return new TransactionAnswer(verdict, 0, 0, 0, List.of());
    }

    /// The verdict of a request; null if it was not applied, or that is unknown.
    static @Nullable Verdict verdictOf(Outcome outcome) {
        return outcome instanceof Outcome.Applied applied
                ? decode(applied.result()).verdict()
                : null;
    }

    /// Encodes the answer.
    public Bytes encode() {
        BytesWriter out = new BytesWriter().choice(VERDICTS, verdict);
        return index == 0
                ? out.finish()
                : out.i64(index).i64(stampMicros).i64(timerMicros).list(values).finish();
    }

    /// Decodes what [#encode()] wrote.
    public static TransactionAnswer decode(Bytes result) {
        BytesReader in = new BytesReader(result);
        Verdict verdict = in.choice(VERDICTS);
        return in.hasMore()
                ? new TransactionAnswer(verdict, in.i64(), in.i64(), in.i64(), in.list())
                : of(verdict);
    }
}
