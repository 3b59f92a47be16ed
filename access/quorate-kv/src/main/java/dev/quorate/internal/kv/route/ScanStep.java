package dev.quorate.internal.kv.route;

import dev.quorate.internal.kv.command.KeyPage;
import dev.quorate.internal.kv.request.ScanOptions;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.kv.command.Database;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;

/// One call of `SCAN`: visits at least `COUNT` keys, if there are so many.
///
/// Keys are visited in the order of vShards, which lie in different groups in turn. Each round asks
/// the groups of the next vShards together; the number of these vShards grows from round to round,
/// so that few rounds are needed if most vShards are empty. It starts with the number that the last
/// step of any client needed.
public final class ScanStep {
    /// Largest total size of the keys in an answer; one page may exceed it.
    public static final long KEY_BYTES_MAX = 1L << 20;

    private static final int GROWTH = 8;

    private final KeyspaceScope scope;
    private final BiFunction<VShardSet, KvQuery, CompletableFuture<Reply>> ask;
    private final Bytes pattern;
    private final Bytes type;
    private final Database database;
    private final CompletableFuture<Reply> result = new CompletableFuture<>();
    private final List<Reply> found = new ArrayList<>();
    private long foundBytes;
    private long missing;
    private final AtomicInteger widthHint;
    private final int firstVShard;
    private int width;

    // the next position: after a mark, or from a key on
    private int vshard;
    private long mark;
    private Bytes from = Bytes.EMPTY;
    private Bytes last = Bytes.EMPTY;

    /// @param widthHint number of vShards that a step needs; updated at the end
    /// @param ask sends a query to the group of these vShards
    public ScanStep(
            KeyspaceScope scope,
            ScanCursor cursor,
            ScanOptions options,
            Database database,
            AtomicInteger widthHint,
            BiFunction<VShardSet, KvQuery, CompletableFuture<Reply>> ask) {
        this.scope = scope;
        this.vshard = cursor.vshard();
        this.firstVShard = cursor.vshard();
        this.mark = cursor.mark();
        this.widthHint = widthHint;
        this.width = widthHint.get();
        this.missing = options.count();
        this.database = database;
        this.pattern = options.pattern();
        this.type = options.type();
        this.ask = ask;
    }

    /// Starts the step. Cancelling the result ends it.
    public CompletableFuture<Reply> start() {
        round();
        return result;
    }

    private void round() {
        int first = scope.next(vshard);
        if (first != vshard) {
            // the vShard of the cursor is served by another node now
            vshard = first < 0 ? VShardId.COUNT : first;
            mark = 0;
            from = Bytes.EMPTY;
        }
        if (result.isDone() || first < 0) {
            finish();
            return;
        }
        int end = Math.min(VShardId.COUNT, vshard + width);
        List<CompletableFuture<Reply>> asked = new ArrayList<>();
        for (VShardSet group : scope.groups(vshard, end)) {
            boolean isFirst = group.next(0) == vshard;
            asked.add(
                    ask.apply(
                            group,
                            new KvQuery.Page(
                                    group,
                                    isFirst ? from : Bytes.EMPTY,
                                    isFirst ? mark : 0,
                                    (int) missing,
                                    pattern,
                                    type,
                                    database)));
        }
        var _ =
                CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
                        .whenComplete((_, failure) -> {
                            if (failure == null) {
                                take(asked.stream().map(CompletableFuture::join).toList(), end);
                            } else {
                                result.completeExceptionally(failure);
                            }
                        });
    }

    private void take(List<Reply> replies, int end) {
        List<KeyPage> pages = new ArrayList<>();
        int next = end;
        Bytes reached = Bytes.EMPTY;
        boolean searching = false;
        for (Reply reply : replies) {
            KeyPage page = KeyPage.of(reply);
            if (page == null) {
                result.complete(reply);
                return;
            }
            pages.add(page);
            if (page.next() >= 0 && page.next() < next) {
                next = page.next();
                reached = page.last();
                searching = page.searching();
            }
        }
        for (KeyPage page : pages) {
            missing -= searching ? 0 : page.visited();
            for (Bytes key : page.keys()) {
                // later keys will be visited again
                if (KeySlot.vshardOf(key.toByteArray()).value() <= next && !searching) {
                    found.add(new Reply.Bulk(Database.named(key)));
                    foundBytes += key.length();
                }
            }
        }
        vshard = next;
        last = reached;
        from = next == end ? Bytes.EMPTY : KeyPage.after(reached);
        mark = searching ? mark : 0;
        width = Math.min(VShardId.COUNT, width * GROWTH);
        if (searching || (missing > 0 && foundBytes < KEY_BYTES_MAX && vshard < VShardId.COUNT)) {
            round();
        } else {
            finish();
        }
    }

    private void finish() {
        widthHint.set(Math.clamp(vshard - firstVShard + 1, 1, VShardId.COUNT));
        long reached = from.isEmpty() ? 0 : KeyPage.mark(last);
        result.complete(
                Reply.list(
                        Reply.text(new ScanCursor(vshard, reached).toString()),
                        new Reply.Sequence(found)));
    }
}
