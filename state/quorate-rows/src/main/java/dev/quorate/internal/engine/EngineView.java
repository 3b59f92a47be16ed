package dev.quorate.internal.engine;

import dev.quorate.engine.RowEngine;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.types.Bytes;

/// A view of an application's engine. Its owner may close it while another thread scans it, because
/// the files must be free before they are opened again. Thread-safe.
final class EngineView implements Engine.View {
    private final RowEngine.View view;
    private final RowLayout layout;
    private volatile boolean isClosed;
    private boolean isReleased;

    EngineView(RowEngine.View view, RowLayout layout) {
        this.view = view;
        this.layout = layout;
    }

    /// The application's object.
    RowEngine.View content() {
        return view;
    }

    boolean isClosed() {
        return isClosed;
    }

    @Override
    public synchronized void scan(Bytes from, Bytes to, Engine.Visitor visitor) {
        requireOpen();
        layout.scan(view::scan, from, to, (row, value) -> !isClosed && visitor.row(row, value));
        requireOpen();
    }

    private void requireOpen() {
        if (isClosed) {
            throw new GoneBack("the engine was closed while its view was read");
        }
    }

    @Override
    public void close() {
        isClosed = true; // ends a scan, which has the lock
        synchronized (this) {
            if (!isReleased) {
                isReleased = true;
                view.close();
            }
        }
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Engine.Visitor visitor) {
        throw new UnsupportedOperationException("an application's engine scans only forwards");
    }
}
