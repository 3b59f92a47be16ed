package dev.quorate.examples;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.SYNC;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;

import dev.quorate.metadata.CommittedEntry;
import dev.quorate.metadata.MetadataApplier;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.MigrationChange;
import dev.quorate.metadata.RoutingChange;
import dev.quorate.metadata.TopologyChange;
import dev.quorate.node.Quorate;
import dev.quorate.node.coordination.Subscription;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Properties;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The system tables of a database: its nodes, the owners of vShards, and the moves of replicas. An
/// applier keeps them in a file, together with the index that they include.
public final class SystemCatalog implements MetadataApplier {
    private final Properties rows = new Properties();
    private final Path file;

    /// Loads the tables, if the file exists.
    public SystemCatalog(Path file) throws IOException {
        this.file = file;
        if (Files.exists(file)) {
            rows.load(new StringReader(Files.readString(file)));
        }
    }

    /// Keeps the tables current.
    public Subscription follow(Quorate node) {
        return node.metadata().register(this, Long.parseLong(rows.getProperty("index", "0")));
    }

    @Override
    public synchronized void install(MetadataState state) {
        MetadataView view = state.view();
        rows.clear();
        view.topology().nodes().forEach(node -> put(node.id(), "member"));
        VShardId.all().forEach(vshard -> put(vshard, view.routing().groupOf(vshard)));
        view.migrations().rows().forEach(move -> put(move.id(), move.phase()));
        view.migrations()
                .ended()
                .forEach(end -> put(end.id(), end.completed() ? "COMPLETE" : end.reason()));
        save(view.index());
    }

    @Override
    public synchronized long apply(List<CommittedEntry> entries) {
        entries.forEach(entry -> entry.changes().forEach(this::change));
        return save(entries.getLast().index());
    }

    private void change(MetadataEntry entry) {
        switch (entry) {
            case TopologyChange.Join join -> put(join.info().id(), "member");
            case TopologyChange.Leave leave -> rows.remove(leave.node().toString());
            case RoutingChange.ReassignVShard owner -> put(owner.vshard(), owner.group());
            case MigrationChange.Checkpoint move -> put(move.id(), move.phase());
            case MigrationChange.Abort move -> put(move.id(), move.reason());
            default -> {}
        }
    }

    private void put(Object key, @Nullable Object value) {
        rows.setProperty(key.toString(), String.valueOf(value));
    }

    /// Replaces rows and index in one step.
    private long save(long index) {
        put("index", index);
        try {
            StringWriter text = new StringWriter();
            rows.store(text, null);
            Path next =
                    Files.writeString(
                            Path.of(file + ".new"),
                            text.toString(),
                            CREATE,
                            TRUNCATE_EXISTING,
                            SYNC);
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
            return index;
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /// All rows, in the order of their keys.
    @Override
    public synchronized String toString() {
        return new TreeMap<>(rows).toString();
    }
}
