package dev.quorate.tables.series;

import dev.quorate.internal.tables.RetentionSettings;
import dev.quorate.node.Queries;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.KeyLayout;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import dev.quorate.tables.relation.SortKey;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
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
    private final KeyLayout.Windows windows;
    private final String writer = UUID.randomUUID().toString().replace("-", "");
    private final AtomicLong points = new AtomicLong();

    /// Declares the table.
    ///
    /// @param window is a part of the stored declaration
    public TimeSeries(String name, Duration window) {
        windows = new KeyLayout.Windows(window.toMillis());
        table =
                Table.of(
                                name,
                                Column.string("series"),
                                Column.integer("time"),
                                Column.real("value"))
                        .withLayout(windows);
        InvalidInput.requireRange(
                "milliseconds of the window", (double) windows.millis(), 1, Double.MAX_VALUE);
    }

    /// The table, to write points.
    public Table table() {
        return table;
    }

    /// A new point with a random key. Writing this row again changes nothing, but each call gives
    /// another one: an import that may be repeated needs ids.
    public Row point(String series, long time, double value) {
        return row(series, time, value, writer + Long.toHexString(points.incrementAndGet()));
    }

    /// A point that replaces the one with the same series, time and id, whichever process wrote it.
    ///
    /// @param id distinguishes points of one series and time; may be empty
    public Row point(String series, long time, double value, String id) {
        Column.string("id").check(id);
        // the length keeps keys distinct, whatever characters the series and the id have
        return row(series, time, value, time + "/" + id + "/" + id.length());
    }

    private Row row(String series, long time, double value, String suffix) {
        return table.row(
                windows.tag(series, Math.floorDiv(time, windows.millis())) + suffix,
                series,
                time,
                value);
    }

    /// The name of the shared setting with the cutoff of the retention.
    String cutoffSetting() {
        return new RetentionSettings(table.name()).cutoff();
    }

    static long parseCutoff(String setting) {
        return setting.isEmpty() ? Long.MIN_VALUE : Long.parseLong(setting);
    }

    /// The points of all series from `from` to before `to`, without those before the cutoff of the
    /// retention.
    public Relation points(Queries queries, long from, long to) {
        return Relation.of(table).where(between(queries, from, to));
    }

    /// The points for one series; only the vShards of its windows are asked.
    public Relation points(Queries queries, String series, long from, long to) {
        long first = Math.floorDiv(from, windows.millis());
        long last = Math.floorDiv(to, windows.millis());
        VShardSet vshards =
                (double) last - (double) first > WINDOWS_MAX
                        ? VShardSet.ALL
                        : VShardSet.of(
                                LongStream.rangeClosed(first, last)
                                        .mapToObj(window ->
                                                Table.vshardOf(windows.tag(series, window)))
                                        .toList());
        return Relation.placedIn(
                table, vshards, between(queries, from, to).and(Expr.column("series").eq(series)));
    }

    private Expr between(Queries queries, long from, long to) {
        return TIME.ge(Math.max(from, parseCutoff(queries.sharedSetting(cutoffSetting()))))
                .and(TIME.lt(to));
    }

    /// Aggregates points by time, in the order of the column `bucket`: the multiple of the width at
    /// which each begins, counted from the epoch, a Thursday in UTC. Buckets without points have no
    /// row.
    public static Relation buckets(Relation points, Duration width, Aggregate... aggregates) {
        return grouped(points, TIME.floorTo(width.toMillis()), aggregates);
    }

    /// Aggregates points by time, with buckets of which one begins at `origin`.
    public static Relation buckets(
            Relation points, Duration width, Instant origin, Aggregate... aggregates) {
        InvalidInput.requireRange("width", (double) width.toMillis(), 1, Double.MAX_VALUE);
        long offset = Math.floorMod(origin.toEpochMilli(), width.toMillis());
        return grouped(
                points, TIME.minus(offset).floorTo(width.toMillis()).plus(offset), aggregates);
    }

    /// Aggregates points by the hours, days, weeks, months or years of a time zone. Weeks begin on
    /// Monday.
    ///
    /// All nodes need the same time-zone data.
    public static Relation buckets(
            Relation points, ChronoUnit unit, ZoneId zone, Aggregate... aggregates) {
        return grouped(points, TIME.floorTo(unit, zone), aggregates);
    }

    private static Relation grouped(Relation points, Expr start, Aggregate... aggregates) {
        return points.with("bucket", start)
                .groupBy(List.of("bucket"), aggregates)
                .orderBy(SortKey.ascending("bucket"));
    }
}
