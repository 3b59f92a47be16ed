package dev.quorate.internal.gather;

import dev.quorate.api.ReadLevel;
import dev.quorate.query.Formats;
import dev.quorate.query.QueryFunction;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What a call asks of a node; `docs/formats/query.md` has the format.
///
/// @param query identifies the query on all nodes
/// @param remainingNanos until its deadline
/// @param memoryBytes its own limit on each node
/// @param catalogIndex the entry of group 0 that the receiver must have applied
public record QueryRequest(
        long query,
        long remainingNanos,
        long memoryBytes,
        long catalogIndex,
        String traceContext,
        Work work) {
    /// A registered function with its encoded request.
    public record Named(String name, int version, Bytes request) {
        /// Encodes a request.
        public static <Q> Named of(QueryFunction<Q, ?> function, Q request) {
            return new Named(
                    function.name(), function.version(), function.requests().encode(request));
        }
    }

    /// One group of a [Read].
    ///
    /// @param notBeforeMicros log time that its state must have reached
    public record GroupPart(GroupId group, VShardSet vshards, long notBeforeMicros) {}

    /// What a node keeps for an earlier call, which has not ended.
    public record Held(NodeId node, long execution) {}

    /// The output of an earlier round on all nodes.
    ///
    /// @param list the rows to read; [Fetch#ALL] for those of all partitions
    public record Source(List<Held> outputs, int list) {}

    /// The kinds of work.
    public sealed interface Work {}

    /// Opens a view of each group, and runs an operation on them.
    ///
    /// @param snapshot the snapshot whose views are used; 0 for new ones
    /// @param operation null for none
    /// @param keepsViews for a job
    public record Read(
            List<GroupPart> groups,
            ReadLevel level,
            long snapshot,
            @Nullable Named operation,
            boolean keepsViews)
            implements Work {
        /// Keeps the views exactly if there is no operation.
        public Read(
                List<GroupPart> groups, ReadLevel level, long snapshot, @Nullable Named operation) {
            this(groups, level, snapshot, operation, operation == null);
        }
    }

    /// Runs a [dev.quorate.query.NodeOperation].
    public record OnNode(Named operation) implements Work {}

    /// Runs an operation on the views of a [Read], or prepares a scan of them.
    ///
    /// @param divides whether all query threads share the work
    public record OnViews(long views, Named operation, boolean divides) implements Work {
        /// For one thread.
        public OnViews(long views, Named operation) {
            this(views, operation, /* divides= */ false);
        }
    }

    /// Runs a round on the views of a [Read], and keeps its output.
    ///
    /// @param number rises with each round of the job
    public record RunRound(
            long views, Named round, int number, int partition, int partitions, List<Source> inputs)
            implements Work {}

    /// Reads the next rows of a scan, or of a round's output.
    ///
    /// @param position 0 at first, then from the previous reply
    public record Fetch(long execution, int list, int position) implements Work {
        /// The lists of all partitions.
        public static final int ALL = -1;
    }

    /// Encodes the request.
    public Bytes encode() {
        BytesWriter out =
                new BytesWriter()
                        .i64(query)
                        .i64(remainingNanos)
                        .i64(memoryBytes)
                        .i64(catalogIndex)
                        .text(traceContext);
        switch (work) {
            case Read read -> writeRead(out.u8(0), read);
            case OnNode(Named operation) -> writeNamed(out.u8(1), operation);
            case OnViews(long views, Named operation, boolean divides) ->
                    writeNamed(out.u8(divides ? 5 : 2).i64(views), operation);
            case RunRound round -> writeRound(out.u8(3), round);
            case Fetch(long execution, int list, int position) ->
                    out.u8(4).i64(execution).i32(list).i32(position);
        }
        return out.finish();
    }

    /// Decodes a request.
    ///
    /// @throws IllegalArgumentException if it is none
    public static QueryRequest decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        QueryRequest request =
                new QueryRequest(in.i64(), in.i64(), in.i64(), in.i64(), in.text(), readWork(in));
        in.end();
        return request;
    }

    private static Work readWork(BytesReader in) {
        return switch (in.below(6)) {
            case 0 -> readRead(in);
            case 1 -> new OnNode(readNamed(in));
            case 2 -> new OnViews(in.i64(), readNamed(in));
            case 5 -> new OnViews(in.i64(), readNamed(in), /* divides= */ true);
            case 3 ->
                    new RunRound(
                            in.i64(),
                            readNamed(in),
                            in.i32(),
                            in.i32(),
                            in.i32(),
                            Formats.readAll(
                                    in,
                                    _ ->
                                            new Source(
                                                    Formats.readAll(
                                                            in,
                                                            _ ->
                                                                    new Held(
                                                                            new NodeId(in.i64()),
                                                                            in.i64())),
                                                    in.i32())));
            default -> new Fetch(in.i64(), in.i32(), in.i32());
        };
    }

    private static void writeRead(BytesWriter out, Read read) {
        out.i32(read.groups().size());
        read.groups()
                .forEach(part ->
                        out.i64(part.group().value())
                                .bytes(part.vshards().bits())
                                .i64(part.notBeforeMicros()));
        switch (read.level()) {
            case ReadLevel.Linearizable() -> out.u8(0);
            case ReadLevel.Lease() -> out.u8(1);
            case ReadLevel.Bounded(long maxMicros) -> out.u8(2).i64(maxMicros);
            case ReadLevel.Local() -> out.u8(3);
        }
        Named operation = read.operation();
        out.i64(read.snapshot()).u8(operation == null ? 0 : read.keepsViews() ? 2 : 1);
        if (operation != null) {
            writeNamed(out, operation);
        }
    }

    private static Read readRead(BytesReader in) {
        List<GroupPart> groups =
                Formats.readAll(
                        in,
                        _ ->
                                new GroupPart(
                                        new GroupId(in.i64()),
                                        new VShardSet(in.bytes()),
                                        in.i64()));
        ReadLevel level = readLevel(in);
        long snapshot = in.i64();
        int form = in.below(3);
        return new Read(groups, level, snapshot, form == 0 ? null : readNamed(in), form != 1);
    }

    private static ReadLevel readLevel(BytesReader in) {
        return switch (in.below(4)) {
            case 0 -> ReadLevel.LINEARIZABLE;
            case 1 -> ReadLevel.LEASE;
            case 2 -> new ReadLevel.Bounded(in.i64());
            default -> ReadLevel.LOCAL;
        };
    }

    private static void writeRound(BytesWriter out, RunRound round) {
        writeNamed(out.i64(round.views()), round.round());
        out.i32(round.number())
                .i32(round.partition())
                .i32(round.partitions())
                .i32(round.inputs().size());
        for (Source input : round.inputs()) {
            out.i32(input.outputs().size());
            input.outputs().forEach(held -> out.i64(held.node().value()).i64(held.execution()));
            out.i32(input.list());
        }
    }

    private static void writeNamed(BytesWriter out, Named named) {
        out.text(named.name()).i32(named.version()).bytes(named.request());
    }

    private static Named readNamed(BytesReader in) {
        return new Named(in.text(), in.i32(), in.bytes());
    }
}
