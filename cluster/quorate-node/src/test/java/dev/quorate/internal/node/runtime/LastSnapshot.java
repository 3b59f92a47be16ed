package dev.quorate.internal.node.runtime;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.lane.SnapshotExchange;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;

/// Keeps the last snapshot that was taken, and gives it back.
final class LastSnapshot implements SnapshotExchange {
    volatile LogPosition position = LogPosition.ZERO;
    volatile byte[] content = new byte[0];
    volatile long stampMicros;

    @Override
    public void take(
            GroupId group, LogPosition at, long stampMicros, StateMachine.Checkpoint checkpoint) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        checkpoint.writeTo(out::write);
        checkpoint.close();
        content = out.toByteArray();
        position = at;
        this.stampMicros = stampMicros;
    }

    @Override
    public Content fetched(GroupId group, SnapshotMeta meta) {
        ByteArrayInputStream in = new ByteArrayInputStream(content);
        return new Content() {
            @Override
            public int read(byte[] bytes, int offset, int length) {
                return in.read(bytes, offset, length);
            }

            @Override
            public void close() {}
        };
    }
}
