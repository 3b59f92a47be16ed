package dev.quorate.internal.read;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.NodeId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardSet;
import java.util.List;
import java.util.stream.Stream;

/// A query of a snapshot, which the lane answers in place of the state machine.
public sealed interface ViewRequest extends GroupQuery {

    /// Opens a view, under the snapshot's lock. The reply is one byte: 1, or 0 if the machine has
    /// no views.
    record Open(long snapshot) implements ViewRequest {}

    /// Like [Open], for the view of [HeldViews#offerRows], which only [Lend] reads.
    record OpenRows(long snapshot) implements ViewRequest {}

    /// Reads the machine itself, under the snapshot's lock. The reply is the machine's.
    record ReadLocked(SlotSet mask, Bytes query) implements ViewRequest {}

    /// Reads a view. The reply is a list with the view's reply, or an empty one if this replica
    /// does not have the view.
    record Read(long snapshot, SlotSet mask, Bytes query) implements ViewRequest {}

    /// Keeps a view from expiring.
    record Renew(long snapshot) implements ViewRequest {}

    /// Closes a view.
    record Close(long snapshot) implements ViewRequest {}

    /// Reports that a node takes a snapshot. The reply is the number of nodes that do so at
    /// present.
    record Announce(NodeId by) implements ViewRequest {}

    /// Lends a view to a query of this node ([dev.quorate.internal.views.ViewBorrower]). The reply
    /// is empty if the mask is. Needs no cluster version, since it does not leave the node.
    record Lend(long ticket) implements ViewRequest {
        /// The reply if the mask has no write grant.
        public static final Bytes SETTLED = new BytesWriter().u8(1).finish();

        /// The reply if it has one, or if the machine has no transactions.
        public static final Bytes UNSETTLED = new BytesWriter().u8(0).finish();
    }

    /// Validates a view. It waits for the write grants that it finds, and the reply is an index
    /// after which the data has neither changed nor moved (rule Q13).
    ///
    /// @param tables those that the view is read for; empty for all
    /// @param condition of the rows that it is read for, in the machine's format; empty for all
    /// @param viewIndex of the view's last entry; only with a condition
    record LastChange(VShardSet vshards, List<String> tables, Bytes condition, long viewIndex)
            implements ViewRequest {
        /// For all rows of the tables.
        public LastChange(VShardSet vshards, List<String> tables) {
            this(vshards, tables, Bytes.EMPTY, 0);
        }
    }

    /// Writes what follows the prefix.
    default BytesWriter writeTo(BytesWriter out) {
        switch (this) {
            case Open(long snapshot) -> out.u8(0).i64(snapshot);
            case OpenRows(long snapshot) -> out.u8(0).i64(snapshot).u8(0);
            case ReadLocked(SlotSet mask, Bytes query) -> mask.writeTo(out.u8(1)).bytes(query);
            case Read(long snapshot, SlotSet mask, Bytes query) ->
                    mask.writeTo(out.u8(2).i64(snapshot)).bytes(query);
            case Renew(long snapshot) -> out.u8(3).i64(snapshot);
            case Close(long snapshot) -> out.u8(4).i64(snapshot);
            case Announce(NodeId by) -> out.u8(5).i64(by.value());
            case Lend(long ticket) -> out.u8(6).i64(ticket);
            case LastChange asked -> {
                out.u8(7).bytes(asked.vshards().bits());
                out.list(asked.tables().stream().map(Bytes::utf8).toList());
                if (!asked.condition().isEmpty()) {
                    out.bytes(asked.condition()).i64(asked.viewIndex());
                }
            }
        }
        return out;
    }

    private static ViewRequest readOpen(BytesReader in) {
        long snapshot = in.i64();
        return in.hasMore() && in.below(1) == 0 ? new OpenRows(snapshot) : new Open(snapshot);
    }

    /// Reads what [#writeTo] wrote.
    static ViewRequest read(BytesReader in) {
        return switch (in.below(8)) {
            case 0 -> readOpen(in);
            case 1 -> new ReadLocked(SlotSet.read(in), in.bytes());
            case 2 -> new Read(in.i64(), SlotSet.read(in), in.bytes());
            case 3 -> new Renew(in.i64());
            case 4 -> new Close(in.i64());
            case 5 -> new Announce(new NodeId(in.i64()));
            case 6 -> new Lend(in.i64());
            default -> readLastChange(in);
        };
    }

    private static LastChange readLastChange(BytesReader in) {
        VShardSet vshards = new VShardSet(in.bytes());
        List<String> tables = Stream.generate(in::text).limit(in.count(Integer.BYTES)).toList();
        return in.hasMore()
                ? new LastChange(vshards, tables, in.bytes(), in.i64())
                : new LastChange(vshards, tables);
    }
}
