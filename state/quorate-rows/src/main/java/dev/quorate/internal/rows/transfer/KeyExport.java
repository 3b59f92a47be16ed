package dev.quorate.internal.rows.transfer;

import dev.quorate.internal.read.ExportRequest;
import dev.quorate.internal.read.HeldViews;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.EngineReference;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.keyspace.Status;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.function.Supplier;

/// The export of a group's keys for a backup, a few at a time. One lane owns it.
public final class KeyExport implements AutoCloseable {
    /// Four exports are kept, so that backups on different nodes do not end each other.
    private static final HeldViews.Kind<Frozen> KIND =
            new HeldViews.Kind<>(Frozen.class, 4, ExportRequest.LEASE_NANOS);

    /// The time of the last entry or query. It is the clock of `own`.
    private long lastMicros;

    /// Holds the exports unless the lane provides its registry, which it cannot through a wrapper
    /// of the machine.
    private final HeldViews own = new HeldViews(() -> lastMicros * 1_000);

    private HeldViews views = own;

    /// A kept state.
    ///
    /// @param keys see [dev.quorate.api.StateExport#keys]
    public record Frozen(
            Status status, long keys, Engine.View view, EngineReference engineReference, Rows rows)
            implements HeldViews.View {
        @Override
        public void close() {
            view.close();
            engineReference.close();
        }
    }

    /// See [HeldViews.Holder].
    public void holdViewsIn(HeldViews ofLane) {
        views = ofLane;
    }

    /// Answers a request.
    ///
    /// @param present opens a view of the present state
    public Bytes answer(ExportRequest request, Supplier<Frozen> present) {
        return switch (request) {
            case ExportRequest.Open(long number) -> {
                Frozen open = views.open(KIND, number, present);
                yield new ExportRequest.Opened(open.keys, open.status.stampMicros()).encode();
            }
            case ExportRequest.Read read -> {
                Frozen open = views.use(KIND, read.number());
                yield (open == null ? ExportRequest.Page.UNKNOWN : page(open, read)).encode();
            }
            case ExportRequest.End(long number) -> {
                views.release(KIND, number);
                yield Bytes.EMPTY;
            }
        };
    }

    /// Ends the exports that have not been read for a while.
    public void endIfIdle(long nowMicros) {
        lastMicros = nowMicros;
        own.expire();
    }

    private static ExportRequest.Page page(Frozen open, ExportRequest.Read read) {
        BytesWriter out = new BytesWriter();
        Bytes[] next = {read.from()};
        for (byte kind : Rows.SHARD_KINDS) {
            Bytes start = open.rows.shardFrom(kind, read.vshard().value());
            if (!next[0].isEmpty() && next[0].at(0) > Rows.suffix(start).at(0)) {
                continue; // these were read before
            }
            boolean isContinued = !next[0].isEmpty() && next[0].at(0) == Rows.suffix(start).at(0);
            next[0] = Bytes.EMPTY;
            open.view.scan(
                    isContinued ? open.rows.withSuffix(read.from()) : start,
                    open.rows.shardFrom(kind, read.vshard().value() + 1),
                    (row, value) -> {
                        Bytes suffix = Rows.suffix(row);
                        if (out.length() >= read.bytesMax()) {
                            next[0] = suffix;
                            return false;
                        }
                        out.bytes(suffix).u8(1).bytes(value);
                        return true;
                    });
            if (!next[0].isEmpty()) {
                break;
            }
        }
        return new ExportRequest.Page(true, next[0], out.finish());
    }

    @Override
    public void close() {
        views.release(KIND);
    }
}
