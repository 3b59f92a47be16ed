package dev.quorate.backup;

import dev.quorate.api.ShardedStateMachine;
import dev.quorate.api.StateExport;
import dev.quorate.api.StateMachine;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Answers each [LaneQuery] for one machine, and keeps its open exports. One lane owns it.
public final class MachineExports {
    /// Each may hold a copy of the state; two, so that backups on two nodes do not end each other.
    private static final int EXPORTS_MAX = 2;

    private static final long IDLE_MICROS = 600_000_000;

    private final StateMachine machine;
    private final Runnable closeCopies;
    private final LinkedHashMap<Long, Export> exports = new LinkedHashMap<>();

    /// Creates the exports of a machine.
    ///
    /// @param closeCopies ends the copies of moves, which then begin again
    public MachineExports(StateMachine machine, Runnable closeCopies) {
        this.machine = machine;
        this.closeCopies = closeCopies;
    }

    /// Answers a query for which [LaneQuery#isOne] is true.
    public Bytes answer(Bytes query, StateMachine.QueryContext context) {
        if (query.equals(LaneQuery.FORMATS)) {
            List<String> formats =
                    machine instanceof ShardedStateMachine sharded
                            ? sharded.backupFormats()
                            : List.of();
            return new BytesWriter().list(formats.stream().map(Bytes::utf8).toList()).finish();
        }
        ExportRequest request = LaneQuery.request(query);
        Export export = exports.get(request.number());
        if (export != null) {
            export.usedMicros = context.nowMicros();
        }
        return switch (request) {
            // a retry must not replace the state by a later one
            case ExportRequest.Open(long number) ->
                    (export == null ? open(number, context) : export).opened.encode();
            case ExportRequest.Read read ->
                    (export == null ? ExportRequest.Page.UNKNOWN : export.read(read)).encode();
            case ExportRequest.End(long number) -> {
                end(number);
                yield Bytes.EMPTY;
            }
            case ExportRequest.RecordChanges _, ExportRequest.ReadChanges _ ->
                    ExportRequest.Changes.UNKNOWN.encode();
        };
    }

    private Export open(long number, StateMachine.QueryContext context) {
        if (exports.size() == EXPORTS_MAX) {
            end(exports.sequencedKeySet().getFirst());
        }
        ShardedStateMachine sharded = (ShardedStateMachine) machine;
        StateExport state = sharded.openExport();
        if (state == null) {
            closeCopies.run();
            state = new CopiedState(sharded);
        }
        Export export = new Export(state, context);
        exports.put(number, export);
        return export;
    }

    private void end(long number) {
        Export ended = exports.remove(number);
        if (ended != null) {
            ended.state.close();
        }
    }

    /// Ends the exports that are not read any more, because their backup's node has stopped.
    public void endIdle(long nowMicros) {
        exports.entrySet().stream()
                .filter(one -> nowMicros - one.getValue().usedMicros > IDLE_MICROS)
                .map(Map.Entry::getKey)
                .toList()
                .forEach(this::end);
    }

    /// Ends all exports.
    public void close() {
        List.copyOf(exports.keySet()).forEach(this::end);
    }

    private static final class Export {
        private static final int UNDIVIDED = -1;

        private final StateExport state;
        private final ExportRequest.Opened opened;
        private final Map<Integer, Pages> reading = new TreeMap<>();
        private long usedMicros;

        Export(StateExport state, StateMachine.QueryContext context) {
            this.state = state;
            opened = new ExportRequest.Opened(state.keys(), context.appliedMicros());
            usedMicros = context.nowMicros();
        }

        ExportRequest.Page read(ExportRequest.Read read) {
            LaneQuery.Cursor at = LaneQuery.Cursor.decode(read.from());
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
                        true, new LaneQuery.Cursor(at.isUndivided(), pages.count).encode(), rows);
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
