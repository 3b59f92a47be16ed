package dev.quorate.internal.metadata.codec;

import dev.quorate.metadata.Decision;
import dev.quorate.metadata.DecisionLog;
import dev.quorate.metadata.DecisionLog.Row;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import dev.quorate.types.VShardId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/// The fields of decisions, in entries and in the state. Tags are never changed or reused.
final class DecisionFields {
    private DecisionFields() {}

    static FieldWriter write(FieldWriter to, Decision decision) {
        BitSet vshards = new BitSet(VShardId.COUNT);
        decision.vshards().forEach(vshard -> vshards.set(vshard.value()));
        return to.numbers(1, decision.groups().stream().mapToLong(GroupId::value).toArray())
                .numbers(2, vshards.toLongArray())
                .numbers(3, decision.nodes().stream().mapToLong(NodeId::value).toArray())
                .text(4, decision.cause());
    }

    static Decision read(FieldReader from) {
        List<GroupId> groups = new ArrayList<>();
        for (long group : from.numbers(1)) {
            groups.add(new GroupId(group));
        }
        long[] bits = from.numbers(2);
        if (bits.length > VShardId.COUNT / Long.SIZE
                || (bits.length > 0 && bits[bits.length - 1] == 0)) {
            throw from.malformed("field 2 is not a set of vShards");
        }
        List<VShardId> vshards = BitSet.valueOf(bits).stream().mapToObj(VShardId::new).toList();
        List<NodeId> nodes = new ArrayList<>();
        for (long node : from.numbers(3)) {
            nodes.add(new NodeId(node));
        }
        String cause = from.text(4);
        return new Decision(groups, vshards, nodes, cause, from.unknown());
    }

    static FieldWriter table(DecisionLog log) {
        List<byte[]> rows = new ArrayList<>();
        for (Row row : log.rows()) {
            rows.add(
                    new FieldWriter()
                            .number(1, row.index())
                            .number(2, row.stampMicros())
                            .message(
                                    3,
                                    write(new FieldWriter(), row.decision())
                                            .unknown(row.decision().unknown()))
                            .number(4, row.arrived())
                            .number(5, row.pauseMicros())
                            .toByteArray());
        }
        return new FieldWriter().sequence(1, rows);
    }

    static DecisionLog readTable(ByteBuffer encoded) {
        FieldReader from = new FieldReader("decisions", encoded);
        List<Row> rows = new ArrayList<>();
        for (ByteBuffer part : from.sequence(1)) {
            FieldReader row = new FieldReader("decision", part);
            long index = row.number(1);
            long stampMicros = row.number(2);
            Decision decision = read(new FieldReader("content of a decision", row.message(3)));
            int arrived = row.count(4);
            long pauseMicros = row.number(5);
            row.requireAllKnown();
            rows.add(new Row(index, stampMicros, decision, arrived, pauseMicros));
        }
        from.requireAllKnown();
        return new DecisionLog(rows);
    }
}
