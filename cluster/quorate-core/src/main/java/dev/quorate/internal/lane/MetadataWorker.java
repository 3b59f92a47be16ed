package dev.quorate.internal.lane;

import dev.quorate.api.StateMachine.Checkpoint;
import dev.quorate.api.StateMachine.SnapshotWriter;
import dev.quorate.internal.core.MetadataSnapshot;
import dev.quorate.internal.core.NodeEffect.DropMetadata;
import dev.quorate.internal.core.NodeEffect.ForMetadata;
import dev.quorate.internal.core.NodeEffect.KeepMetadata;
import dev.quorate.internal.core.NodeEffect.OfferMetadata;
import dev.quorate.internal.core.NodeEffect.RestoreMetadata;
import dev.quorate.internal.core.NodeInput;
import dev.quorate.internal.raft.SnapshotMeta;
import dev.quorate.internal.types.Moment;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/// Writes group 0's state to disk. The core holds the state itself.
public final class MetadataWorker implements LaneWorker<ForMetadata> {
    private static final long RETRY_NANOS = 1_000_000_000;

    private final MetadataStore store;
    private final SnapshotExchange snapshots;
    private final Completions completions;
    private final LaneLog log;
    // a state that could not be saved yet
    private @Nullable MetadataSnapshot unsaved;
    // a restore that waits for disk space, and the effects after it
    private @Nullable RestoreMetadata restoring;
    private final ArrayDeque<ForMetadata> waiting = new ArrayDeque<>();
    private volatile String trouble = "";

    public MetadataWorker(
            MetadataStore store, SnapshotExchange snapshots, Completions completions, LaneLog log) {
        this.store = store;
        this.snapshots = snapshots;
        this.completions = completions;
        this.log = log;
    }

    /// Why the state of group 0 cannot be saved; empty if it can. Any thread.
    @Override
    public String trouble() {
        return trouble;
    }

    @Override
    public long process(Moment now, Queue<ForMetadata> queue) {
        ForMetadata effect = queue.poll();
        RestoreMetadata blocked = restoring;
        if (effect != null) {
            waiting.add(effect);
        }
        if (blocked != null && effect instanceof DropMetadata) {
            // the replica has ended, so the node only needs to know that nothing is outstanding
            restoring = null;
            completions.post(new NodeInput.Restored(GroupId.METADATA, blocked.meta()));
        } else if (blocked != null && effect == null) {
            restore(blocked);
        }
        while (restoring == null && !waiting.isEmpty()) {
            execute(waiting.remove());
        }
        if (effect == null && restoring == null && unsaved != null) {
            save(unsaved);
        }
        return unsaved == null && restoring == null ? Long.MAX_VALUE : RETRY_NANOS;
    }

    @Override
    public void close(Moment now) {
        // a state that is not saved is applied again from the log after the next start
    }

    private void execute(ForMetadata effect) {
        switch (effect) {
            case KeepMetadata(MetadataSnapshot now) -> save(now);
            case OfferMetadata(MetadataSnapshot now) ->
                    snapshots.take(
                            GroupId.METADATA,
                            now.position(),
                            now.stampMicros(),
                            new Whole(now.state()));
            case RestoreMetadata restore -> restore(restore);
            case DropMetadata() -> drop();
        }
    }

    /// Saves the state. A failure loses no data: the log still holds every entry, and grows. The
    /// worker retries, and posts [NodeInput.Flushed] only after a success.
    private void save(MetadataSnapshot now) {
        try {
            store.save(now);
            settled(now.position().index());
        } catch (RuntimeException failure) {
            if (trouble.isEmpty()) {
                log.warn("State of group 0 could not be saved; its log grows", failure);
            }
            unsaved = now;
            trouble = "the state of group 0 could not be saved: " + failure.getMessage();
        }
    }

    /// Drops a state that could not be saved and is obsolete now.
    private void dropUnsaved() {
        if (unsaved != null) {
            settled(0);
        }
    }

    private void settled(long index) {
        unsaved = null;
        trouble = "";
        completions.post(new NodeInput.Flushed(GroupId.METADATA, index));
    }

    private void restore(RestoreMetadata restore) {
        SnapshotMeta meta = restore.meta();
        try (SnapshotExchange.Content content = snapshots.fetched(GroupId.METADATA, meta)) {
            Bytes state = read(meta, content);
            store.save(
                    new MetadataSnapshot(
                            restore.replica(), meta.position(), meta.stampMicros(), state));
            restoring = null;
            trouble = "";
            dropUnsaved();
            completions.post(new NodeInput.MetadataRestored(meta, state));
        } catch (NoSpace full) {
            if (restoring == null) {
                log.warn("Disk full: a snapshot of group 0 waits for space", full);
            }
            restoring = restore;
            trouble = "the disk is full; a snapshot of group 0 waits for space";
        } catch (RuntimeException failure) {
            restoring = null;
            log.error("Snapshot " + meta.position() + " of group 0 could not be restored", failure);
            completions.post(new NodeInput.RestoreFailed(GroupId.METADATA, failure.toString()));
        }
    }

    private static Bytes read(SnapshotMeta meta, SnapshotExchange.Content content) {
        if (meta.sizeBytes() > MetadataStore.STATE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the snapshot is too large: " + meta.sizeBytes() + " bytes");
        }
        byte[] state = new byte[(int) meta.sizeBytes()];
        int at = 0;
        while (at < state.length) {
            int read = content.read(state, at, state.length - at);
            if (read <= 0) {
                throw new IllegalArgumentException("the snapshot ends after " + at + " bytes");
            }
            at += read;
        }
        return Bytes.wrap(state);
    }

    private void drop() {
        trouble = "";
        dropUnsaved();
        try {
            store.delete();
        } catch (RuntimeException failure) {
            // harmless: the file names its replica, so no other replica loads it
            log.warn("State file of group 0 could not be removed", failure);
        }
    }

    /// A state as one piece of bytes.
    private record Whole(Bytes state) implements Checkpoint {
        @Override
        public void writeTo(SnapshotWriter out) {
            byte[] all = state.toByteArray();
            out.write(all, 0, all.length);
        }

        @Override
        public void close() {
            // no resources
        }
    }
}
