package dev.quorate.internal.transaction;

import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.List;

/// A query of a transaction, which the lane answers with a [TransactionAnswer].
public sealed interface SlotQuery {

    /// Reads locked slots. Any replica that has the grant has their current state, except for rows
    /// that were staged under it.
    record UnderGrant(GrantId grant, List<Bytes> queries) implements SlotQuery {}

    /// First round of a read without locks.
    record Observe(SlotSet slots, List<Bytes> queries) implements SlotQuery {}

    /// Second round: whether the slots are still owned, unchanged and free of write grants.
    record Confirm(List<Observation> observations) implements SlotQuery {}

    /// One of the queries under a grant: the result of a request id. Its verdict is `DONE` with the
    /// result, `LOST` for none, and `OVER` if the id has expired.
    record KeptResult(Bytes name) implements SlotQuery {}

    /// One of the queries under a grant: the slots that the machine names for a command or a query,
    /// as a [SlotSet] (rule H1). Needs cluster version 8.
    record SlotsOf(boolean isQuery, Bytes request) implements SlotQuery {}

    /// What an [Observe] has found. Timers name no slots, so the queries are repeated if one was
    /// due.
    ///
    /// @param hash of the replies
    record Observation(
            SlotSet slots, long index, long timerMicros, List<Bytes> queries, long hash) {
        /// The observation of an answer.
        public static Observation of(Observe asked, TransactionAnswer answer) {
            int count = answer.timerMicros() == Long.MAX_VALUE ? 0 : answer.values().size();
            return new Observation(
                    asked.slots(),
                    answer.index(),
                    answer.timerMicros(),
                    asked.queries().subList(0, count),
                    hashOf(answer.values().subList(0, count)));
        }

        /// The hash of replies.
        public static long hashOf(List<Bytes> values) {
            long hash = 0;
            for (Bytes value : values) {
                hash = Hash64.of(hash, Hash64.of(value));
            }
            return hash;
        }
    }

    /// Writes what follows the prefix.
    default BytesWriter writeTo(BytesWriter out) {
        switch (this) {
            case UnderGrant q -> q.grant.writeTo(out.u8(0)).list(q.queries);
            case Observe q -> q.slots.writeTo(out.u8(1)).list(q.queries);
            case Confirm q -> {
                out.u8(2);
                for (Observation one : q.observations) {
                    one.slots
                            .writeTo(out)
                            .i64(one.index)
                            .i64(one.timerMicros)
                            .list(one.queries)
                            .i64(one.hash);
                }
            }
            case KeptResult q -> out.u8(3).bytes(q.name);
            case SlotsOf q -> out.u8(4).u8(q.isQuery ? 1 : 0).bytes(q.request);
        }
        return out;
    }

    /// Reads what [#writeTo] wrote.
    static SlotQuery read(BytesReader in) {
        return switch (in.below(5)) {
            case 0 -> new UnderGrant(GrantId.read(in), in.list());
            case 1 -> new Observe(SlotSet.read(in), in.list());
            case 2 -> {
                List<Observation> all = new ArrayList<>();
                while (in.hasMore()) {
                    all.add(
                            new Observation(
                                    SlotSet.read(in), in.i64(), in.i64(), in.list(), in.i64()));
                }
                yield new Confirm(all);
            }
            case 3 -> new KeptResult(in.bytes());
            default -> new SlotsOf(in.below(2) == 1, in.bytes());
        };
    }
}
