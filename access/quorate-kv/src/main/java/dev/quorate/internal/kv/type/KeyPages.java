package dev.quorate.internal.kv.type;

import dev.quorate.internal.kv.command.KeyPage;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.listener.resp.Glob;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.kv.command.Database;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/// Visits the keys of a group in the order of vShards and bytes, a limited number at a time.
///
/// A cursor contains a mark of the last key instead of the key, because clients accept only 64 bits
/// ([KeyPage#mark]). The keys of recent marks are remembered. After a restart, or on another
/// replica, the mark is searched from the start of its vShard. If its key was deleted meanwhile,
/// the vShard is visited again, so that no key is missed.
public final class KeyPages {
    /// Limits of one visit; values are read with their keys.
    private static final int ROWS_MAX = 1_000;

    private static final long ROW_BYTES_MAX = 8L << 20;

    private static final int SEARCHED_ROWS_MAX = 10_000;

    /// Memory for remembered marks. Small, because a node may have a thousand groups.
    private static final int MARK_BYTES_MAX = 64 << 10;

    /// Depth of the search for a random key, in bytes.
    private static final int RANDOM_DEPTH = 48;

    private final Keyspace keys;
    private final Marks marks = new Marks(MARK_BYTES_MAX);

    public KeyPages(Keyspace keys) {
        this.keys = keys;
    }

    /// Executes one step of `SCAN` or `KEYS`.
    public Reply page(KvQuery.Page page, long logMicros) {
        int first = page.vshards().next(0);
        Bytes from = page.from();
        if (page.mark() != 0 && first >= 0) {
            Bytes marked = marks.get(position(first, page.mark()));
            if (marked == null) {
                Search search = new Search(page.mark());
                visit(keys, page.database(), first, from, search);
                if (search.found == null && search.isFull()) {
                    return new KeyPage(first, search.last, true, search.rows, List.of()).toReply();
                }
                marked = search.found;
            }
            from = marked == null ? Bytes.EMPTY : KeyPage.after(marked);
        }
        Glob glob = page.pattern().isEmpty() ? null : new Glob(page.pattern());
        Visit visit =
                new Visit(Math.clamp(page.rowsMax(), 1, ROWS_MAX), logMicros, glob, page.type());
        KeyPage answer = visit.run(page.vshards(), page.database(), from);
        if (answer.next() >= 0) {
            marks.put(position(answer.next(), KeyPage.mark(answer.last())), answer.last());
        }
        return answer.toReply();
    }

    /// Visits the stored keys of one database, or of all for null, like [Keyspace#visit].
    static void visit(
            Keyspace keys,
            @Nullable Database database,
            int vshard,
            Bytes from,
            Keyspace.KeyVisitor visitor) {
        if (database == null) {
            keys.visit(vshard, from, visitor);
            return;
        }
        boolean[] hasLeft = {false};
        Bytes first = database.stored(Bytes.EMPTY);
        keys.visit(
                vshard,
                Bytes.compareUnsigned(from, first) < 0 ? first : from,
                (key, row) -> {
                    hasLeft[0] = !Database.of(key).equals(database);
                    return !hasLeft[0] && visitor.key(key, row);
                });
        if (hasLeft[0] && database.isFirst()) {
            keys.visit(vshard, Database.OTHERS_END, visitor);
        }
    }

    /// Removes keys, as many as one log entry may.
    public Reply clear(KvWrite.Clear clear, long logMicros) {
        // the scan does not include unwritten changes
        keys.write();
        Visit visit = new Visit(Math.clamp(clear.max(), 1, ROWS_MAX), logMicros, null, Bytes.EMPTY);
        KeyPage page = visit.run(clear.vshards(), clear.database(), clear.from());
        page.keys().forEach(keys::remove);
        return new KeyPage(page.next(), page.last(), false, page.visited(), List.of()).toReply();
    }

    /// Finds a random key: every key can be found, but those with rare prefixes more often.
    public Reply random(KvQuery.Random query, long logMicros) {
        VShardSet vshards = query.vshards();
        SplittableRandom random = new SplittableRandom(query.seed());
        int start = Math.max(0, vshards.next(random.nextInt(VShardId.COUNT)));
        for (int v = vshards.next(start); v >= 0; v = vshards.next(v + 1)) {
            Bytes key = random(query.database(), v, random, logMicros);
            if (key != null) {
                return new Reply.Bulk(Database.named(key));
            }
        }
        for (int v = vshards.next(0); v >= 0 && v < start; v = vshards.next(v + 1)) {
            Bytes key = random(query.database(), v, random, logMicros);
            if (key != null) {
                return new Reply.Bulk(Database.named(key));
            }
        }
        return Reply.NIL;
    }

    /// Chooses a random byte at each position, as far as keys with such a prefix exist.
    private @Nullable Bytes random(
            Database database, int vshard, SplittableRandom random, long logMicros) {
        Bytes key = firstFrom(database, vshard, Bytes.EMPTY, logMicros);
        int start = database.stored(Bytes.EMPTY).length();
        for (int i = start; key != null && i < key.length() && i < start + RANDOM_DEPTH; i++) {
            byte[] probe = new byte[i + 1];
            key.asBuffer().get(probe, 0, i);
            probe[i] = (byte) random.nextInt(256);
            Bytes next = firstFrom(database, vshard, Bytes.wrap(probe), logMicros);
            if (next != null
                    && next.length() >= i
                    && next.asBuffer().limit(i).equals(key.asBuffer().limit(i))) {
                key = next;
            }
        }
        return key;
    }

    private @Nullable Bytes firstFrom(Database database, int vshard, Bytes from, long logMicros) {
        Visit visit = new Visit(1, logMicros, null, Bytes.EMPTY);
        visit.liveOnly = true;
        visit(keys, database, vshard, from, visit);
        return visit.found.isEmpty() ? null : visit.found.getFirst();
    }

    private static long position(int vshard, long mark) {
        return ((long) vshard << KeyPage.MARK_BITS) + mark;
    }

    /// Searches the key of a mark.
    private static final class Search implements Keyspace.KeyVisitor {
        private final long mark;
        private @Nullable Bytes found;
        private Bytes last = Bytes.EMPTY;
        private int rows;
        private long bytes;

        Search(long mark) {
            this.mark = mark;
        }

        @Override
        public boolean key(Bytes key, Bytes row) {
            rows++;
            bytes += row.length();
            last = key;
            if (KeyPage.mark(key) == mark) {
                found = key;
            }
            return found == null && !isFull();
        }

        private boolean isFull() {
            return rows >= SEARCHED_ROWS_MAX || bytes >= ROW_BYTES_MAX;
        }
    }

    /// Collects the keys that match.
    private final class Visit implements Keyspace.KeyVisitor {
        private final int rowsMax;
        private final long logMicros;
        private final @Nullable Glob glob;
        private final Bytes type;
        private final List<Bytes> found = new ArrayList<>();
        private Bytes last = Bytes.EMPTY;
        private long bytes;
        private int rows;

        /// Whether expired keys do not count.
        private boolean liveOnly;

        Visit(int rowsMax, long logMicros, @Nullable Glob glob, Bytes type) {
            this.rowsMax = rowsMax;
            this.logMicros = logMicros;
            this.glob = glob;
            this.type = type;
        }

        KeyPage run(VShardSet vshards, @Nullable Database database, Bytes start) {
            Bytes from = start;
            for (int v = vshards.next(0); v >= 0; v = vshards.next(v + 1)) {
                visit(keys, database, v, from, this);
                from = Bytes.EMPTY;
                if (isFull()) {
                    return new KeyPage(v, last, false, rows, found);
                }
            }
            return new KeyPage(-1, Bytes.EMPTY, false, rows, found);
        }

        @Override
        public boolean key(Bytes key, Bytes row) {
            boolean live = Cell.isLive(row, keys.timeOf(key, logMicros));
            rows += live || !liveOnly ? 1 : 0;
            bytes += key.length() + row.length();
            last = key;
            if (live
                    && (type.isEmpty() || type.equals(Cell.typeOf(row)))
                    && (glob == null || glob.matches(Database.named(key)))) {
                found.add(key);
            }
            return !isFull();
        }

        private boolean isFull() {
            return rows >= rowsMax || bytes >= ROW_BYTES_MAX;
        }
    }
}
