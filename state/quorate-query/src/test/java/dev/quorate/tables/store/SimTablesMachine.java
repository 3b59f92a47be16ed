package dev.quorate.tables.store;

import dev.quorate.api.TransactionStep;
import dev.quorate.api.TransactionalStateMachine;
import dev.quorate.internal.sim.Prng;
import dev.quorate.internal.sim.StoredMachine;
import dev.quorate.internal.storage.snapshot.SnapshotReader;
import dev.quorate.internal.tables.store.VerifiedDirectory;
import dev.quorate.internal.types.Hash64;
import dev.quorate.query.GatherOperation;
import dev.quorate.service.Services;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.lucene.index.DirectoryReader;
import org.apache.lucene.index.SegmentInfos;
import org.apache.lucene.index.SerialMergeScheduler;
import org.apache.lucene.store.ByteBuffersDirectory;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.IOContext;

/// A [TablesMachine] for the simulator: its files are in memory, and it has no threads. A crash
/// keeps the last commit. A query runs a function of [TableFunctions] on one vShard.
final class SimTablesMachine implements StoredMachine, TransactionalStateMachine {
    private static final Path NOWHERE = Path.of("simulated-index");

    private final GroupId group;
    private Directory files;
    private TablesMachine live;
    private long appliedIndex;

    SimTablesMachine(GroupId group, Directory files) {
        this.group = group;
        open(files);
    }

    private void open(Directory opened) {
        files = opened;
        try {
            live =
                    new TablesMachine(
                            new GroupIndex(
                                    new VerifiedDirectory(files, NOWHERE),
                                    new IndexingThreads(Runnable::run, SerialMergeScheduler::new)),
                            (TransactionalStateMachine) Services.of().open(group),
                            new GroupFiles(NOWHERE));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        appliedIndex = live.durableApplied();
    }

    static Bytes written(Checkpoint checkpoint) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        checkpoint.writeTo(all::write);
        return Bytes.wrap(all.toByteArray());
    }

    TableView view() {
        return live.view();
    }

    static <Q> Bytes request(
            VShardId vshard, GatherOperation<TableView, Q, ?> operation, Q request) {
        return new BytesWriter()
                .i32(vshard.value())
                .text(operation.name())
                .bytes(operation.requests().encode(request))
                .finish();
    }

    @Override
    public Bytes query(Bytes query, QueryContext context) {
        BytesReader in = new BytesReader(query);
        VShardSet mask = VShardSet.of(List.of(new VShardId(in.i32())));
        String name = in.text();
        return run(
                (GatherOperation<?, ?, ?>)
                        TableFunctions.ALL.stream()
                                .filter(one -> one.name().equals(name))
                                .findFirst()
                                .orElseThrow(),
                mask,
                in.bytes());
    }

    /// The tables are so small that no scan checks its budget.
    private <V, Q, P> Bytes run(GatherOperation<V, Q, P> operation, VShardSet mask, Bytes request) {
        try (TableView view = view()) {
            return operation
                    .results()
                    .encode(
                            operation.run(
                                    operation.viewType().cast(view),
                                    mask,
                                    operation.requests().decode(request),
                                    null));
        }
    }

    @Override
    public SlotSet slotsOfQuery(Bytes query) {
        return SlotSet.ofVShards(List.of(new VShardId(new BytesReader(query).i32())));
    }

    @Override
    public StoredMachine crashed(Prng random) {
        return copy();
    }

    @Override
    public StoredMachine copy() {
        Directory durable = new ByteBuffersDirectory();
        try {
            if (DirectoryReader.indexExists(files)) {
                for (String name : SegmentInfos.readLatestCommit(files).files(true)) {
                    durable.copyFrom(files, name, name, IOContext.DEFAULT);
                }
            }
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        return new SimTablesMachine(group, durable);
    }

    @Override
    public Copy copy(VShardId vshard) {
        return live.copy(vshard);
    }

    @Override
    public boolean hasToLose() {
        return appliedIndex > durableApplied();
    }

    @Override
    public long stateHash() {
        try (Checkpoint state = checkpoint()) {
            return Hash64.of(written(state));
        }
    }

    @Override
    public List<Bytes> apply(List<Command> commands) {
        appliedIndex = commands.getLast().index();
        return live.apply(commands);
    }

    @Override
    public void restore(long index, SnapshotReader in) {
        live.restore(index, in);
        appliedIndex = index;
    }

    @Override
    public void destroy() {
        open(new ByteBuffersDirectory());
    }

    @Override
    public void close() {}

    @Override
    public long durableApplied() {
        return live.durableApplied();
    }

    @Override
    public void flush() {
        live.flush();
    }

    @Override
    public Checkpoint checkpoint() {
        return live.checkpoint();
    }

    @Override
    public List<Remembered> remembered() {
        return live.remembered();
    }

    @Override
    public long digestOf(Bytes command, Bytes result) {
        return live.digestOf(command, result);
    }

    @Override
    public SlotSet slotsOf(Bytes command) {
        return live.slotsOf(command);
    }

    @Override
    public Bytes transacting(TransactionStep step) {
        return live.transacting(step);
    }

    @Override
    public Bytes loading(Bytes piece, List<Remembered> results) {
        return live.loading(piece, results);
    }

    @Override
    public Bytes removing(VShardId vshard) {
        return live.removing(vshard);
    }
}
