package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.WriteSet;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Selects the rows that are a group's current state: those of the generation in its head row. All
/// other rows of the group are left over from earlier states or from incomplete snapshots.
public final class Generations {
    private static final byte VERSION = 1;
    private static final int ROW_BYTES = 9;

    private final Engine engine;
    private final GroupId group;

    public Generations(Engine engine, GroupId group) {
        this.engine = engine;
        this.group = group;
    }

    /// The rows of the current state.
    public Rows current() {
        Bytes head = engine.get(Rows.head(group));
        return new Rows(group, head == null ? 0 : decode(head));
    }

    /// A generation without rows, for a new state.
    public Rows unused() {
        long last = current().generation();
        // scans jump from generation to generation, because each may have many rows
        for (long next = firstFrom(last + 1); next > last; next = firstFrom(last + 1)) {
            last = next;
        }
        return new Rows(group, last + 1);
    }

    /// The first generation from `generation` on that has rows; -1 for none.
    private long firstFrom(long generation) {
        long[] found = {-1};
        engine.scan(
                new Rows(group, generation).first(),
                Rows.recording(group),
                (row, _) -> {
                    found[0] = Rows.generationOf(row);
                    return false;
                });
        return found[0];
    }

    /// Adds the change of the head row to `set`: the generation of `rows` becomes the current
    /// state.
    public void makeCurrent(WriteSet set, Rows rows) {
        set.put(
                Rows.head(group),
                Bytes.wrap(
                        ByteBuffer.allocate(ROW_BYTES)
                                .put(VERSION)
                                .putLong(rows.generation())
                                .array()));
    }

    /// Removes all generations but the current one. Needs no flush: rows that reappear after a
    /// crash are removed again.
    public void dropOthers() {
        Rows current = current();
        removeIfAny(Rows.generations(group), current.first());
        removeIfAny(current.end(), Rows.recording(group));
    }

    private void removeIfAny(Bytes from, Bytes to) {
        boolean[] any = new boolean[1];
        engine.scan(
                from,
                to,
                (_, _) -> {
                    any[0] = true;
                    return false;
                });
        if (any[0]) {
            engine.removeRange(from, to);
        }
    }

    /// Removes all rows of the group, durably.
    public void removeAll() {
        removeAll(engine, group);
    }

    /// Removes all rows of a group, durably.
    public static void removeAll(Engine engine, GroupId group) {
        engine.flush(engine.removeRange(Rows.first(group), Rows.end(group)));
    }

    /// Groups that have rows in an engine.
    public static List<GroupId> groups(Engine engine) {
        List<GroupId> groups = new ArrayList<>();
        long[] next = {0};
        boolean more = true;
        while (more) {
            long from = next[0];
            next[0] = -1;
            engine.scan(
                    Rows.first(from),
                    Rows.first(-1),
                    (row, _) -> {
                        next[0] = Rows.groupOf(row);
                        return false;
                    });
            more = next[0] >= 0;
            if (more) {
                groups.add(new GroupId(next[0]));
                next[0]++;
            }
        }
        return groups;
    }

    private static long decode(Bytes head) {
        if (head.length() != ROW_BYTES || head.at(0) != VERSION) {
            throw new IllegalStateException(
                    "a head row of " + head.length() + " bytes is not one of this version");
        }
        return head.longAt(1);
    }
}
