package dev.quorate.internal.sim.cluster;

import dev.quorate.api.StateMachine;
import dev.quorate.internal.lane.SnapshotExchange;
import dev.quorate.internal.lane.StateStore;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A node's saved states. A save is durable at once.
final class SimSavedStates implements StateStore {
    private record File(Saved saved, Bytes content) {}

    private final Map<GroupId, File> files = new TreeMap<>();

    @Override
    public @Nullable Saved saved(GroupId group) {
        File file = files.get(group);
        return file == null ? null : file.saved();
    }

    @Override
    public SnapshotExchange.Content open(GroupId group) {
        ByteArrayInputStream in =
                new ByteArrayInputStream(
                        Objects.requireNonNull(files.get(group)).content().toByteArray());
        return new SnapshotExchange.Content() {
            @Override
            public int read(byte[] bytes, int offset, int length) {
                return in.read(bytes, offset, length);
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public boolean begin(
            GroupId group, LogPosition at, long stampMicros, StateMachine.Checkpoint state) {
        replace(group, at, stampMicros, state);
        return true;
    }

    @Override
    public void replace(
            GroupId group, LogPosition at, long stampMicros, StateMachine.Checkpoint state) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (state) {
            state.writeTo(all::write);
        }
        files.put(
                group,
                new File(new Saved(at, stampMicros, all.size()), Bytes.wrap(all.toByteArray())));
    }

    @Override
    public void delete(GroupId group) {
        files.remove(group);
    }
}
