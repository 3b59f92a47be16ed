package dev.quorate.internal.metadata.codec;

import dev.quorate.metadata.VShardMove;
import dev.quorate.metadata.VShardMoves;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/// The fields of moves of vShards, in entries and in the state. Tags are never changed or reused.
final class VShardMoveFields {
    private VShardMoveFields() {}

    static FieldWriter writePrepare(FieldWriter to, VShardMove.Prepare e) {
        return to.number(1, e.vshard().value())
                .number(2, e.source().value())
                .number(3, e.target().value())
                .number(4, e.pauseBudgetMicros());
    }

    static VShardMove.Prepare readPrepare(FieldReader from) {
        return new VShardMove.Prepare(
                from.vshard(1), from.group(2), from.group(3), from.number(4), from.unknown());
    }

    private static List<byte[]> rows(List<VShardMoves.Row> moves) {
        List<byte[]> rows = new ArrayList<>();
        for (VShardMoves.Row row : moves) {
            rows.add(
                    new FieldWriter()
                            .number(1, row.vshard().value())
                            .number(2, row.source().value())
                            .number(3, row.target().value())
                            .number(4, row.pauseBudgetMicros())
                            .number(5, row.epoch())
                            .flag(6, row.cancelling())
                            .toByteArray());
        }
        return rows;
    }

    static FieldWriter table(VShardMoves moves) {
        long[] merges =
                moves.merges().stream()
                        .flatMapToLong(
                                one -> LongStream.of(one.group().value(), one.into().value()))
                        .toArray();
        return new FieldWriter()
                .sequence(1, rows(moves.rows()))
                .numbers(2, merges)
                .sequence(3, rows(moves.abandoned()));
    }

    private static List<VShardMoves.Row> readRows(List<ByteBuffer> parts) {
        List<VShardMoves.Row> rows = new ArrayList<>();
        for (ByteBuffer part : parts) {
            FieldReader row = new FieldReader("move of a vShard", part);
            VShardId vshard = new VShardId(row.count(1));
            GroupId source = new GroupId(row.number(2));
            GroupId target = new GroupId(row.number(3));
            long pauseBudgetMicros = row.number(4);
            long epoch = row.number(5);
            boolean cancelling = row.flag(6);
            row.requireAllKnown();
            rows.add(
                    new VShardMoves.Row(
                            vshard, source, target, epoch, pauseBudgetMicros, cancelling));
        }
        return rows;
    }

    static VShardMoves readTable(ByteBuffer encoded) {
        FieldReader from = new FieldReader("moves of vShards", encoded);
        List<VShardMoves.Row> rows = readRows(from.sequence(1));
        long[] numbers = from.numbers(2);
        if (numbers.length % 2 != 0) {
            throw from.malformed("field 2 ends within a merge");
        }
        List<VShardMoves.Merge> merges = new ArrayList<>();
        for (int i = 0; i < numbers.length; i += 2) {
            merges.add(new VShardMoves.Merge(new GroupId(numbers[i]), new GroupId(numbers[i + 1])));
        }
        List<VShardMoves.Row> abandoned = readRows(from.sequence(3));
        from.requireAllKnown();
        return new VShardMoves(rows, merges, abandoned);
    }
}
