package dev.quorate.tables.series;

import dev.quorate.node.Queries;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.relation.SortKey;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;

/// A table of measurements, with the columns `series`, `time` and `value`. Times are milliseconds
/// since the epoch. The points of one series and window share a vShard; points with equal times are
/// different rows. Thread-safe.
public final class TimeSeries {
    /// The value of a point, for aggregates.
    public static final Expr VALUE = Expr.column("value");

    /// The time of a point.
    public static final Expr TIME = Expr.column("time");

    /// A range with more windows is read from all vShards.
    private static final int WINDOWS_MAX = 4_096;

    private final Table table;
    private final long windowMillis;
    private final String writer = UUID.randomUUID().toString().replace("-", "");
    private final AtomicLong points = new AtomicLong();

    /// Declares the table.
    ///
    /// @param window never changes once there are rows
    public TimeSeries(String name, Duration window) {
        table =
                Table.of(
                        name,
                        Column.string("series"),
                        Column.integer("time"),
                        Column.real("value"));
        windowMillis = window.toMillis();
        InvalidInput.requireRange(
                "milliseconds of the window", (double) windowMillis, 1, Double.MAX_VALUE);
    }

    /// The table, to write points.
    public Table table() {
        return table;
    }

    /// A new point. Writing the same one again changes nothing.
    public Row point(String series, long time, double value) {
        return table.row(
                tag(series, Math.floorDiv(time, windowMillis))
                        + writer
                        + Long.toHexString(points.incrementAndGet()),
                series,
                time,
                value);
    }

    private static String tag(String series, long window) {
        return "{" + window + "/" + series + "}";
    }

    /// The name of the shared setting with the cutoff of the retention.
    String cutoffSetting() {
        return "tables." + table.name() + ".cutoff";
    }

    static long parseCutoff(String setting) {
        return setting.isEmpty() ? Long.MIN_VALUE : Long.parseLong(setting);
    }

    /// The points of all series from `from` to before `to`, without those before the cutoff of the
    /// retention.
    public Relation points(Queries queries, long from, long to) {
        return between(VShardSet.ALL, queries, from, to);
    }

    /// The same for one series; only the vShards of its windows are asked.
    public Relation points(Queries queries, String series, long from, long to) {
        long first = Math.floorDiv(from, windowMillis);
        long last = Math.floorDiv(to, windowMillis);
        VShardSet vshards =
                (double) last - (double) first > WINDOWS_MAX
                        ? VShardSet.ALL
                        : VShardSet.of(
                                LongStream.rangeClosed(first, last)
                                        .mapToObj(window -> Table.vshardOf(tag(series, window)))
                                        .toList());
        return between(vshards, queries, from, to).where(Expr.column("series").eq(series));
    }

    private Relation between(VShardSet vshards, Queries queries, long from, long to) {
        return Relation.of(table, vshards)
                .where(
                        TIME.ge(Math.max(from, parseCutoff(queries.sharedSetting(cutoffSetting()))))
                                .and(TIME.lt(to)));
    }

    /// Aggregates points by time, in the order of the column `bucket`: the multiple of the width at
    /// which each begins. Buckets without points have no row.
    public static Relation buckets(Relation points, Duration width, Aggregate... aggregates) {
        return points.with("bucket", TIME.floorTo(width.toMillis()))
                .groupBy(List.of("bucket"), aggregates)
                .orderBy(SortKey.ascending("bucket"));
    }
}
