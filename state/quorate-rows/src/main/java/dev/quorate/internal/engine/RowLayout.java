package dev.quorate.internal.engine;

import dev.quorate.engine.RowEngine;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;

/// Shows the rows of an application's engine under the names of [Rows], on which moves, snapshots
/// and backups work. Its own are data rows, and all others are [RowEngine#OPAQUE].
final class RowLayout {
    final Rows rows;

    private final Bytes dataStart;
    private final Bytes dataEnd;

    /// The method `scan` of an engine or of a view.
    interface Scanner {
        void scan(int vshard, Bytes from, RowEngine.Visitor visitor);
    }

    RowLayout(GroupId group) {
        rows = new Rows(group, 0);
        dataStart = start(0);
        dataEnd = start(VShardId.COUNT);
    }

    /// Where the rows of a vShard begin.
    Bytes start(int vshard) {
        return rows.dataFrom(vshard, Bytes.EMPTY);
    }

    /// The engine's vShard of a row.
    int vshardOf(Bytes row) {
        return isBefore(row, dataStart) || !isBefore(row, dataEnd)
                ? RowEngine.OPAQUE
                : Rows.shardOf(row);
    }

    /// The engine's key of a row.
    Bytes keyOf(Bytes row) {
        return vshardOf(row) == RowEngine.OPAQUE ? Rows.withoutGroup(row) : Rows.keyOfData(row);
    }

    /// Whether a scan from this row is one of the kinds that only keys and entities have.
    boolean isUnused(Bytes from) {
        return Rows.shardOf(from) >= 0 && !Rows.isDataRow(from);
    }

    /// Whether a range has only rows of the engine's own.
    boolean isData(Bytes from, Bytes to) {
        return !isBefore(from, dataStart) && !isBefore(dataEnd, to);
    }

    /// See [RowSource#scan].
    void scan(Scanner engine, Bytes from, Bytes to, Engine.Visitor visitor) {
        Bytes at = from;
        while (!isUnused(from) && isBefore(at, to)) {
            int vshard = vshardOf(at);
            Bytes end =
                    vshard != RowEngine.OPAQUE
                            ? start(vshard + 1)
                            : isBefore(at, dataStart) ? dataStart : to;
            Part part = new Part(vshard, at, isBefore(end, to) ? end : to, visitor);
            engine.scan(vshard, keyOf(at), part);
            if (part.isStopped) {
                return;
            }
            at = end;
        }
    }

    /// One scan of the engine.
    private final class Part implements RowEngine.Visitor {
        private final int vshard;
        private final Bytes to;
        private final Engine.Visitor visitor;

        /// No later row may precede it.
        private Bytes least;

        private boolean isFirst = true;
        private boolean isStopped;

        Part(int vshard, Bytes from, Bytes to, Engine.Visitor visitor) {
            this.vshard = vshard;
            this.to = to;
            this.visitor = visitor;
            least = from;
        }

        @Override
        public boolean row(Bytes key, Bytes value) {
            Bytes row =
                    vshard == RowEngine.OPAQUE ? rows.withGroup(key) : rows.dataFrom(vshard, key);
            // moves and backups continue after the last key, and would skip rows
            if (isBefore(row, least) || (!isFirst && row.equals(least))) {
                throw new IllegalStateException(
                        "scan() of the engine lists vShard %d out of order: begin at the given key, and compare keys as unsigned bytes"
                                .formatted(vshard));
            }
            isFirst = false;
            least = row;
            if (isStopped || !isBefore(row, to)) {
                return false;
            }
            isStopped = !visitor.row(row, value);
            return !isStopped;
        }
    }

    private static boolean isBefore(Bytes one, Bytes other) {
        return Bytes.compareUnsigned(one, other) < 0;
    }
}
