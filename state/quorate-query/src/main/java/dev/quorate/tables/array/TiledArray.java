package dev.quorate.tables.array;

import dev.quorate.node.Queries;
import dev.quorate.tables.Column;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.KeyLayout;
import dev.quorate.tables.Row;
import dev.quorate.tables.Table;
import dev.quorate.tables.relation.Aggregate;
import dev.quorate.tables.relation.Expr;
import dev.quorate.tables.relation.Relation;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.roaringbitmap.longlong.Roaring64NavigableMap;

/// A sparse array as a table, with a column for each dimension, `value` and `id`. The cells of a
/// tile share a vShard and a `{tag}`, so a write is atomic per tile, and a failed one names its
/// tiles. Immutable.
public final class TiledArray {
    /// A slice with more tiles is read from all vShards.
    private static final int TILES_MAX = 4_096;

    /// A whole tile must fit into one command.
    private static final int TILE_BYTES_MAX = 1 << 20;

    /// One dimension.
    ///
    /// @param tile the length of a tile; a part of the stored declaration
    public record Dimension(String name, long tile) {}

    private final Table table;
    private final KeyLayout.Tiles layout;
    private final List<Dimension> dimensions;

    /// Declares the table.
    public TiledArray(String name, Dimension... dimensions) {
        InvalidInput.requireRange("dimensions", dimensions.length, 1, 16);
        this.dimensions = List.of(dimensions);
        layout =
                new KeyLayout.Tiles(
                        this.dimensions.stream().map(Dimension::name).toList(),
                        this.dimensions.stream().map(Dimension::tile).toList());
        table =
                Table.of(
                                name,
                                Stream.concat(
                                                this.dimensions.stream()
                                                        .map(one -> Column.integer(one.name())),
                                                Stream.of(
                                                        Column.real("value"), Column.integer("id")))
                                        .toArray(Column[]::new))
                        .withLayout(layout);
        double cells = 1;
        for (Dimension dimension : dimensions) {
            InvalidInput.requireRange(
                    "tile of " + dimension.name(), (double) dimension.tile(), 1, Double.MAX_VALUE);
            cells *= (double) dimension.tile();
        }
        int cellBytesMax = 32 + Bytes.utf8(name).length() + 51 * dimensions.length;
        InvalidInput.requireRange(
                "cells of a tile", cells, 1, Math.floor((double) TILE_BYTES_MAX / cellBytesMax));
    }

    /// The table, to write and delete cells.
    public Table table() {
        return table;
    }

    /// A cell to write.
    public Row cell(long[] at, double value) {
        return row(at, value, null);
    }

    /// A cell with an id of the application, for [#ids].
    public Row cell(long[] at, double value, long id) {
        return row(at, value, id);
    }

    private Row row(long[] at, double value, @Nullable Long id) {
        @Nullable Object[] values = new @Nullable Object[at.length + 2];
        for (int i = 0; i < at.length; i++) {
            values[i] = at[i];
        }
        values[at.length] = value;
        values[at.length + 1] = id;
        return table.row(key(at), values);
    }

    /// The key of a cell, to read or delete it.
    public String key(long... at) {
        return tag(tileOf(at)) + joined(at);
    }

    private long[] tileOf(long[] at) {
        if (at.length != dimensions.size()) {
            throw new InvalidInput(
                    InvalidInput.Problem.WRONG_DIMENSION,
                    table.name(),
                    at.length + " coordinates instead of " + dimensions.size());
        }
        return layout.tileOf(at);
    }

    private String tag(long[] tile) {
        return layout.tag(table.name(), tile);
    }

    private static String joined(long[] numbers) {
        return Arrays.stream(numbers).mapToObj(Long::toString).collect(Collectors.joining(","));
    }

    /// The cells of a box, whose corners are inclusive. Aggregate it by a dimension with
    /// [Relation#groupBy].
    public Relation slice(long[] from, long[] to) {
        VShardSet vshards = vshardsOf(tileOf(from), tileOf(to));
        Expr inside = Expr.TRUE;
        for (int i = 0; i < from.length; i++) {
            inside = inside.and(Expr.column(dimensions.get(i).name()).between(from[i], to[i]));
        }
        return Relation.placedIn(table, vshards, inside);
    }

    /// The ids of the cells of a box.
    public Roaring64NavigableMap ids(Queries queries, long[] from, long[] to) {
        return Aggregate.toBitmap(
                slice(from, to)
                        .aggregate(Aggregate.bitmap(Expr.column("id")))
                        .single(queries)
                        .get("bitmap", Bytes.class));
    }

    private VShardSet vshardsOf(long[] first, long[] last) {
        BigInteger tiles = BigInteger.ONE;
        for (int i = 0; i < first.length; i++) {
            tiles =
                    tiles.multiply(
                            BigInteger.valueOf(last[i])
                                    .subtract(BigInteger.valueOf(first[i]))
                                    .add(BigInteger.ONE)
                                    .max(BigInteger.ZERO));
        }
        if (tiles.compareTo(BigInteger.valueOf(TILES_MAX)) > 0) {
            return VShardSet.ALL;
        }
        List<VShardId> vshards = new ArrayList<>();
        for (long number = 0; number < tiles.longValue(); number++) {
            long[] tile = new long[first.length];
            long rest = number;
            for (int i = 0; i < tile.length; i++) {
                tile[i] = first[i] + rest % (last[i] - first[i] + 1);
                rest /= last[i] - first[i] + 1;
            }
            vshards.add(Table.vshardOf(tag(tile)));
        }
        return VShardSet.of(vshards);
    }
}
