package dev.quorate.api;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.List;

/// What one log entry of a transaction does to a [TransactionalStateMachine], in one durable unit.
///
/// @param writes commands to apply, in order. They were decided while their slots were locked, and
///   must not refuse
/// @param timeMicros log time of these writes: the same in all groups of the transaction, and not
///   after that of the entry
/// @param keep rows to add to [StateMachine#remembered()]; later commands name them in `forget`
/// @param locked slots that no timer, such as an expiry, may change after this entry
/// @param unlocked slots whose timers continue after the writes
public record TransactionStep(
        List<Bytes> writes,
        long timeMicros,
        List<Remembered> keep,
        SlotSet locked,
        SlotSet unlocked) {
    public TransactionStep {
        writes = List.copyOf(writes);
        keep = List.copyOf(keep);
    }

    /// Encodes the step.
    public Bytes encode() {
        return writeTo(new BytesWriter()).finish();
    }

    /// Appends what [#encode] returns.
    public BytesWriter writeTo(BytesWriter out) {
        out.list(writes).i64(timeMicros).i32(keep.size());
        keep.forEach(row -> out.bytes(row.name()).bytes(row.result()));
        return unlocked.writeTo(locked.writeTo(out));
    }

    /// Reads an encoded step.
    ///
    /// @throws dev.quorate.types.MalformedBytes if it is something else
    public static TransactionStep read(BytesReader in) {
        List<Bytes> writes = in.list();
        long timeMicros = in.i64();
        List<Remembered> keep = new ArrayList<>();
        for (int left = in.count(8); left > 0; left--) {
            keep.add(new Remembered(in.bytes(), in.bytes()));
        }
        return new TransactionStep(writes, timeMicros, keep, SlotSet.read(in), SlotSet.read(in));
    }
}
