package dev.quorate.internal.kv.type;

import dev.quorate.internal.kv.command.KeyPage;
import dev.quorate.internal.listener.resp.Glob;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.FieldOrder;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Visits the fields of a hash by name, a limited number at a time. Cursors are as in [KeyPages],
/// or [IndexedCursors].
public final class HashPages {
    private static final int MARK_BYTES_MAX = 16 << 10;
    private static final int SEARCHED_ROWS_MAX = 100_000;

    /// Size at which a page ends.
    private static final long PAGE_BYTES = 1L << 20;

    private final Keyspace keys;
    private final Marks marks = new Marks(MARK_BYTES_MAX);

    public HashPages(Keyspace keys) {
        this.keys = keys;
    }

    /// Executes one step of `HSCAN`.
    ///
    /// @param kind of the collection: its elements are visited like fields
    public Reply page(KvQuery.HashPage page, byte kind, long logMicros) {
        Cell hash = keys.live(page.key(), logMicros);
        if (hash != null && hash.kind() != kind) {
            return Elements.WRONG_TYPE;
        }
        List<Reply> found = new ArrayList<>();
        List<Bytes> names = new ArrayList<>();
        long next = hash == null ? 0 : visit(page, hash, names, found);
        return Reply.list(
                Reply.text(Long.toString(next)),
                new Reply.Sequence(hash == null ? found : FieldOrder.sorted(hash, names, found)));
    }

    /// Collects the fields of a page.
    ///
    /// @return the next cursor; 0 at the end
    private long visit(KvQuery.HashPage page, Cell hash, List<Bytes> names, List<Reply> found) {
        // as in Redis, a small hash comes at once
        long rowsMax = FieldOrder.isIn(hash) ? FieldOrder.FIELDS_MAX : page.rowsMax();
        Glob glob = page.pattern().isEmpty() ? null : new Glob(page.pattern());
        long[] bytes = {0};
        int[] rows = {0};
        Bytes[] last = {Bytes.EMPTY};
        boolean[] isFull = {false};
        Bytes[] next = new Bytes[2];
        keys.elements()
                .visitFields(
                        page.key(),
                        hash,
                        page.mark() == 0 ? Bytes.EMPTY : start(page, hash),
                        (name, value) -> {
                            if (isFull[0]) {
                                next[0] = name;
                                next[1] = value;
                                return false;
                            }
                            keys.work().bytes((long) page.pattern().length() * name.length());
                            if (glob == null || glob.matches(name)) {
                                names.add(name);
                                found.add(new Reply.Bulk(name));
                                bytes[0] += name.length();
                                if (!page.namesOnly()) {
                                    found.add(replyOf(hash, value));
                                    bytes[0] += value.length();
                                }
                            }
                            last[0] = name;
                            isFull[0] = ++rows[0] >= rowsMax || bytes[0] >= PAGE_BYTES;
                            return true;
                        });
        if (next[0] == null) {
            return 0;
        }
        if (keys.semantics().indexesCollections()) {
            IndexedCursors cursors = new IndexedCursors(keys, page.key(), hash);
            if (cursors.isIndexed()) {
                long cursor = cursors.of(next[0], next[1]);
                marks.put(position(hash, cursor), next[0]);
                return cursor;
            }
        }
        long mark = KeyPage.mark(last[0]);
        marks.put(position(hash, mark), last[0]);
        return mark;
    }

    private Reply replyOf(Cell hash, Bytes value) {
        if (hash.kind() != Cell.SORTED_SET) {
            return new Reply.Bulk(value);
        }
        Reply.Real score = new Reply.Real(ScoreOrder.scoreOf(value));
        return keys.semantics().scansScoresAsText() ? Reply.text(score.text()) : score;
    }

    /// The name at which a cursor continues. If the marked one was deleted, or is too far to be
    /// found, the hash is visited again, so that no field is missed. In log entries it is never too
    /// far: only the limit of their work applies.
    private Bytes start(KvQuery.HashPage page, Cell hash) {
        @Nullable Bytes marked = marks.get(position(hash, page.mark()));
        if (IndexedCursors.isOne(page.mark()) && keys.semantics().indexesCollections()) {
            long rowsMax = keys.work().isLimited() ? Long.MAX_VALUE : SEARCHED_ROWS_MAX;
            return marked != null
                    ? marked
                    : Objects.requireNonNullElse(
                            new IndexedCursors(keys, page.key(), hash).find(page.mark(), rowsMax),
                            Bytes.EMPTY);
        }
        if (marked != null) {
            return KeyPage.after(marked);
        }
        Bytes[] next = {Bytes.EMPTY};
        int[] rows = {0};
        keys.elements()
                .visitFields(
                        page.key(),
                        hash,
                        Bytes.EMPTY,
                        (name, _) -> {
                            if (KeyPage.mark(name) == page.mark()) {
                                next[0] = KeyPage.after(name);
                            }
                            return next[0].isEmpty()
                                    && (keys.work().isLimited() || ++rows[0] < SEARCHED_ROWS_MAX);
                        });
        return next[0];
    }

    private static long position(Cell hash, long mark) {
        return hash.stamp() * 31 + mark;
    }
}
