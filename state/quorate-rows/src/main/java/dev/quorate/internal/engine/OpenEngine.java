package dev.quorate.internal.engine;

import dev.quorate.api.StorageFull;
import dev.quorate.engine.RowEngine;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.types.Bytes;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// An application's open engine, as an [Engine] with the rows of a [RowLayout].
///
/// After a failure its changes since the last commit are undefined, so it refuses all further use.
/// One lane owns it, but the last of its views may close it.
final class OpenEngine implements Engine {
    /// Quorate's own rows are written when so much was applied; many are replaced before that.
    private static final long PENDING_BYTES_MAX = 256 << 10;

    /// An engine may keep its uncommitted changes on the heap.
    private static final long UNCOMMITTED_BYTES_MAX = 32 << 20;

    /// What a row or command costs beside its bytes.
    private static final int ROW_BYTES = 128;

    /// How often a full disk is reported before the engine is opened again. The lane retries five
    /// times a second.
    private static final int FULL_RETRIES = 10;

    private final RowEngine engine;
    private final EngineDirectories files;
    private final Path directory;
    private final RowLayout layout;
    private final List<EngineView> views = new ArrayList<>();
    private WriteSet pending = new WriteSet();
    private long pendingBytes;
    private long uncommittedBytes;
    private @Nullable StorageFull full;
    private int retries;
    private volatile String damage = "";
    private volatile boolean isReplaced;
    private volatile boolean isClosed;

    OpenEngine(EngineProgram program, EngineDirectories files, Path directory, RowLayout layout) {
        this.files = files;
        this.directory = directory;
        this.layout = layout;
        engine = files.using(() -> program.opener().open(directory));
    }

    /// Uses the engine for anything but a query.
    <T extends @Nullable Object> T call(Function<RowEngine, T> work) {
        if (full != null && ++retries <= FULL_RETRIES) {
            throw full;
        }
        requireKept(0);
        try {
            return work.apply(engine);
        } catch (RuntimeException thrown) {
            RuntimeException failure = files.failure(thrown);
            if (failure instanceof StorageFull noSpace) {
                full = noSpace;
            } else {
                damage = "the engine has failed: " + failure;
            }
            throw failure;
        } catch (Error thrown) {
            damage = "the engine has failed: " + thrown;
            throw thrown;
        }
    }

    private void run(Consumer<RowEngine> work) {
        var _ =
                call(own -> {
                    work.accept(own);
                    return own;
                });
    }

    Bytes query(Bytes query) {
        requireKept(0);
        return engine.query(query);
    }

    @Override
    public void requireKept(long write) {
        if (full != null) {
            throw new GoneBack(
                    "the engine has found its disk full, and continues from its last commit");
        }
        if (!damage.isEmpty()) {
            throw new IllegalStateException(damage);
        }
    }

    /// See [dev.quorate.api.StateMachine#damage].
    String damage() {
        return damage;
    }

    /// Changes of Quorate's own rows, which are written before they are read or committed.
    WriteSet pending() {
        return pending;
    }

    /// Counts a row or a command towards the next write and commit.
    void count(long bytes) {
        pendingBytes += ROW_BYTES + bytes;
        uncommittedBytes += ROW_BYTES + bytes;
        if (pendingBytes >= PENDING_BYTES_MAX) {
            writeOut();
        }
    }

    boolean isCommitDue() {
        return uncommittedBytes >= UNCOMMITTED_BYTES_MAX;
    }

    /// Stores a row now; a null value removes it.
    void store(Bytes row, @Nullable Bytes value) {
        run(own -> {
            if (value == null) {
                own.remove(layout.vshardOf(row), layout.keyOf(row));
            } else {
                own.put(layout.vshardOf(row), layout.keyOf(row), value);
            }
        });
    }

    @Override
    public void writeOut() {
        WriteSet due = pending;
        pending = new WriteSet();
        pendingBytes = 0;
        due.rows().forEach((row, value) -> store(row, value.orElse(null)));
    }

    /// Takes rows of Quorate's own.
    @Override
    public long write(WriteSet rows) {
        pending.rows().putAll(rows.rows());
        count(rows.bytes());
        return 0;
    }

    @Override
    public long removeRange(Bytes from, Bytes to) {
        List<Bytes> found = new ArrayList<>();
        scan(from, to, (row, _) -> found.add(row));
        found.forEach(row -> store(row, null));
        return 0;
    }

    /// Commits; the rows must be those of a whole entry.
    @Override
    public void flush(long upTo) {
        writeOut();
        run(RowEngine::commit);
        uncommittedBytes = 0;
    }

    @Override
    public @Nullable Bytes get(Bytes row) {
        List<Bytes> found = new ArrayList<>(1);
        scan(row, RowOrder.after(row), (_, value) -> !found.add(value));
        return found.isEmpty() ? null : found.getFirst();
    }

    @Override
    public void scan(Bytes from, Bytes to, Visitor visitor) {
        if (!layout.isData(from, to) && !layout.isUnused(from)) {
            writeOut();
        }
        run(own -> layout.scan(own::scan, from, to, visitor));
    }

    /// Opens a view of the last commit.
    @Override
    public EngineView view() {
        requireKept(0);
        EngineView view = new EngineView(files.using(engine::view), layout);
        views.removeIf(EngineView::isClosed);
        views.add(view);
        return view;
    }

    @Override
    public OptionalLong freeBytes() {
        return OptionalLong.of(files.freeBytes());
    }

    /// A snapshot has replaced its state, so its directory is deleted when it is closed.
    void replaced() {
        isReplaced = true;
    }

    boolean isClosed() {
        return isClosed;
    }

    /// Closes the views, too. Harmless when repeated.
    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        try (engine) {
            views.forEach(EngineView::close);
        } finally {
            if (isReplaced) {
                files.delete(directory);
            }
            isClosed = true;
        }
    }

    @Override
    public long lastWrite() {
        return 0;
    }

    @Override
    public boolean persistent() {
        return true;
    }

    @Override
    public Load load() {
        throw new UnsupportedOperationException("a snapshot is loaded into a new engine");
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Visitor visitor) {
        throw new UnsupportedOperationException("an application's engine scans only forwards");
    }
}
