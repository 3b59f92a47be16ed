package dev.quorate.internal.gather;

import dev.quorate.api.Outcome;
import dev.quorate.internal.machine.CauseWords;
import dev.quorate.query.Receipt;
import dev.quorate.query.TableScan;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The reply to a [QueryRequest].
public sealed interface QueryReply {
    /// The work is done.
    ///
    /// @param value the encoded result; empty if nothing was served
    /// @param bytes the size of a round's output; for a gather, how many of its groups were settled
    record Result(
            Bytes value,
            long bytes,
            List<Receipt.Part> served,
            Map<GroupId, Outcome.Rejected> refused,
            List<TableScan> scans)
            implements QueryReply {
        /// A result without scans.
        public Result(
                Bytes value,
                long bytes,
                List<Receipt.Part> served,
                Map<GroupId, Outcome.Rejected> refused) {
            this(value, bytes, served, refused, List.of());
        }

        /// The result of work that opens no views.
        public Result(Bytes value, long bytes) {
            this(value, bytes, List.of(), Map.of());
        }
    }

    /// Answers a [QueryRequest.Fetch].
    ///
    /// @param blocks each a sequence of rows after their lengths
    /// @param next the position of the next fetch; [#END] after the last rows (rule Q3)
    record Blocks(List<Bytes> blocks, int next, List<TableScan> scans) implements QueryReply {
        /// No rows follow.
        public static final int END = -1;

        /// Blocks without scans.
        public Blocks(List<Bytes> blocks, int next) {
            this(blocks, next, List.of());
        }
    }

    /// The work has failed.
    record Failure(Outcome.Rejected cause) implements QueryReply {}

    /// How the work has read tables of entities.
    default List<TableScan> scans() {
        return List.of();
    }

    /// The same reply with scans.
    default QueryReply with(List<TableScan> scans) {
        return switch (this) {
            case Result one ->
                    new Result(one.value(), one.bytes(), one.served(), one.refused(), scans);
            case Blocks one -> new Blocks(one.blocks(), one.next(), scans);
            case Failure _ -> this;
        };
    }

    /// Encodes the reply.
    default Bytes encode() {
        BytesWriter out = new BytesWriter();
        for (TableScan scan : scans()) {
            out.u8(3).text(scan.table()).text(scan.index()).i64(scan.rows()).text(scan.unfit());
        }
        switch (this) {
            case Result result -> {
                out.u8(0)
                        .bytes(result.value())
                        .i64(result.bytes())
                        .bytes(new Receipt(result.served(), 0, 0).encode());
                new TreeMap<>(result.refused())
                        .forEach((group, cause) -> write(out.i64(group.value()), cause));
            }
            case Blocks page -> out.u8(1).list(page.blocks()).i32(page.next());
            case Failure(Outcome.Rejected cause) -> write(out.u8(2), cause);
        }
        return out.finish();
    }

    /// Decodes a reply.
    ///
    /// @throws IllegalArgumentException if it is none
    static QueryReply decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        List<TableScan> scans = new ArrayList<>(0);
        int kind = in.below(4);
        for (; kind == 3; kind = in.below(4)) {
            scans.add(new TableScan(in.text(), in.text(), in.i64(), in.text()));
        }
        QueryReply reply =
                switch (kind) {
                    case 0 ->
                            new Result(
                                    in.bytes(),
                                    in.i64(),
                                    Receipt.decode(in.bytes()).parts(),
                                    readRefused(in));
                    case 1 -> new Blocks(in.list(), in.i32());
                    default -> new Failure(readCause(in));
                };
        in.end();
        return scans.isEmpty() ? reply : reply.with(scans);
    }

    private static Map<GroupId, Outcome.Rejected> readRefused(BytesReader in) {
        Map<GroupId, Outcome.Rejected> refused = new TreeMap<>();
        while (in.hasMore()) {
            refused.put(new GroupId(in.i64()), readCause(in));
        }
        return refused;
    }

    private static void write(BytesWriter out, Outcome.Rejected cause) {
        out.text(cause.code().name()).text(cause.retry().name()).text(cause.sentence());
    }

    private static Outcome.Rejected readCause(BytesReader in) {
        return CauseWords.decoded(
                Outcome.Code.valueOf(in.text()), Outcome.Retry.valueOf(in.text()), null, in.text());
    }
}
