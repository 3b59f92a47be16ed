package dev.quorate.internal.backup;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateExport;
import dev.quorate.api.StateMachine;
import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Answers the queries of backups for an application's machine. One lane owns it.
public final class MachineExports {
    /// Each may hold a copy of the state; two, so that backups on two nodes do not end each other.
    private static final HeldViews.Kind<Export> KIND =
            new HeldViews.Kind<>(Export.class, 2, ExportRequest.LEASE_NANOS);

    private final StateMachine machine;
    private final Runnable closeCopies;
    private final HeldViews views;

    /// Creates the exports of a machine.
    ///
    /// @param closeCopies ends the copies of moves, which then begin again
    public MachineExports(StateMachine machine, HeldViews views, Runnable closeCopies) {
        this.views = views;
        this.machine = machine;
        this.closeCopies = closeCopies;
    }

    /// The encoded backup formats of the machine.
    public Bytes formats() {
        List<String> formats =
                machine instanceof ShardedStateMachine sharded
                        ? sharded.backupFormats()
                        : List.of();
        return new BytesWriter().list(formats.stream().map(Bytes::utf8).toList()).finish();
    }

    /// Answers a request.
    public Bytes answer(ExportRequest request, StateMachine.QueryContext context) {
        Export export = views.use(KIND, request.number());
        return switch (request) {
            case ExportRequest.Open(long number) ->
                    views.open(KIND, number, () -> open(context)).opened.encode();
            case ExportRequest.Read read ->
                    (export == null ? ExportRequest.Page.UNKNOWN : export.read(read)).encode();
            case ExportRequest.End(long number) -> {
                views.release(KIND, number);
                yield Bytes.EMPTY;
            }
        };
    }

    private Export open(StateMachine.QueryContext context) {
        ShardedStateMachine sharded = (ShardedStateMachine) machine;
        StateExport state = sharded.openExport();
        if (state == null) {
            closeCopies.run();
            state = new CopiedState(sharded);
        }
        return new Export(state, context);
    }

    /// Ends all exports.
    public void close() {
        views.release(KIND);
    }

    private static final class Export implements HeldViews.View {
        private static final int UNDIVIDED = -1;

        private final StateExport state;
        private final ExportRequest.Opened opened;
        private final Map<Integer, Pages> reading = new TreeMap<>();

        Export(StateExport state, StateMachine.QueryContext context) {
            this.state = state;
            opened = new ExportRequest.Opened(state.keys(), context.appliedMicros());
        }

        @Override
        public void close() {
            state.close();
        }

        ExportRequest.Page read(ExportRequest.Read read) {
            ExportRequest.Cursor at = ExportRequest.Cursor.decode(read.from());
            int part = at.isUndivided() ? UNDIVIDED : read.vshard().value();
            if (at.page() == 0) {
                reading.put(
                        part,
                        new Pages(
                                at.isUndivided()
                                        ? state.undivided()
                                        : state.pieces(read.vshard(), read.bytesMax())));
            }
            Pages pages = reading.get(part);
            // after a lost reply the backup begins again; it must not skip a page
            if (pages == null || pages.count != at.page()) {
                return ExportRequest.Page.UNKNOWN;
            }
            Bytes rows = pages.next(read.bytesMax());
            if (pages.hasNext()) {
                return new ExportRequest.Page(
                        true,
                        new ExportRequest.Cursor(at.isUndivided(), pages.count).encode(),
                        rows);
            }
            reading.remove(part);
            return new ExportRequest.Page(true, Bytes.EMPTY, rows);
        }
    }

    private static final class Pages {
        private final Iterator<Bytes> pieces;
        private ByteBuffer rest = Bytes.EMPTY.asBuffer();
        private long count;

        Pages(Iterator<Bytes> pieces) {
            this.pieces = pieces;
        }

        boolean hasNext() {
            return rest.hasRemaining() || pieces.hasNext();
        }

        Bytes next(int bytesMax) {
            if (!rest.hasRemaining() && pieces.hasNext()) {
                rest = pieces.next().asBuffer();
            }
            count++;
            return rest.hasRemaining() ? PieceRows.next(rest, bytesMax) : Bytes.EMPTY;
        }
    }
}
