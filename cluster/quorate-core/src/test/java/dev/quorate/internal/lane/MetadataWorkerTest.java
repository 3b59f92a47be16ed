package dev.quorate.internal.lane;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.NodeEffect.DropMetadata;
import dev.quorate.internal.core.NodeEffect.ForMetadata;
import dev.quorate.internal.core.NodeEffect.KeepMetadata;
import dev.quorate.internal.core.NodeEffect.RestoreMetadata;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import dev.quorate.types.NodeId;
import dev.quorate.types.ReplicaId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// A snapshot of group 0 that arrives while the disk is full.
class MetadataWorkerTest implements MetadataStore, SnapshotExchange, LaneLog {
    private static final ReplicaId R1 = new ReplicaId(1);
    private static final SnapshotMeta META =
            new SnapshotMeta(
                    new LogPosition(1, 5),
                    5,
                    Configuration.of(List.of(new Member(new NodeId(1), R1))),
                    0,
                    Bytes.wrap(new byte[SnapshotMeta.DIGEST_BYTES]));
    private static final MetadataSnapshot LATER =
            new MetadataSnapshot(R1, new LogPosition(1, 6), 6, Bytes.EMPTY);

    private final List<NodeInput> posted = new ArrayList<>();
    private final ArrayDeque<ForMetadata> queue = new ArrayDeque<>();
    private final MetadataWorker worker = new MetadataWorker(this, this, posted::add, this);
    private boolean full = true;

    @Test
    void whatFollowsWaitsOutsideTheQueueAndIsExecutedAfterwards() {
        process(new RestoreMetadata(R1, META));
        process(new KeepMetadata(LATER));
        assertThat(queue).isEmpty(); // else the lane would neither wait nor end
        assertThat(posted).isEmpty();

        full = false;
        worker.process(new Moment(0, 0), queue);

        assertThat(posted)
                .containsExactly(
                        new NodeInput.MetadataRestored(META, Bytes.EMPTY),
                        new NodeInput.Flushed(GroupId.METADATA, 6));
    }

    @Test
    void anEndedReplicaLeavesNothingOutstanding() {
        process(new RestoreMetadata(R1, META));
        process(new DropMetadata());

        assertThat(posted).containsExactly(new NodeInput.Restored(GroupId.METADATA, META));
        assertThat(worker.trouble()).isEmpty();
    }

    private void process(ForMetadata effect) {
        queue.add(effect);
        worker.process(new Moment(0, 0), queue);
    }

    @Override
    public void save(MetadataSnapshot state) {
        if (full) {
            throw new NoSpace("no space");
        }
    }

    @Override
    public void delete() {
        // nothing is stored
    }

    @Override
    public void take(GroupId group, LogPosition at, long stampMicros, Checkpoint checkpoint) {
        throw new AssertionError("no snapshot is taken here");
    }

    @Override
    public Content fetched(GroupId group, SnapshotMeta meta) {
        return new Content() {
            @Override
            public int read(byte[] bytes, int offset, int length) {
                return -1;
            }

            @Override
            public void close() {
                // no resources
            }
        };
    }

    @Override
    public void info(String event) {
        // not checked
    }

    @Override
    public void warn(String event, @Nullable Throwable cause) {
        // a full disk is expected
    }

    @Override
    public void error(String event, @Nullable Throwable cause) {
        throw new AssertionError(event, cause);
    }
}
