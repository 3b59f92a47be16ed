package dev.quorate.internal.node.query;

import dev.quorate.internal.gather.BlockBuffer;
import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The rows of one partition, for the caller's thread. The next page is fetched while the caller
/// reads one, and not earlier.
public final class PartitionRows<R> implements Iterator<R> {
    private final RunningQuery query;
    private final RunningQuery.Answer source;
    private final Codec<R> format;
    private final ArrayDeque<Bytes> blocks = new ArrayDeque<>();
    private Iterator<Bytes> rows = Collections.emptyIterator();
    private @Nullable CompletableFuture<RunningQuery.Answer> next;

    /// Starts to fetch the rows that a node keeps for a call.
    public PartitionRows(RunningQuery query, RunningQuery.Answer source, Codec<R> format) {
        this.query = query;
        this.source = source;
        this.format = format;
        next = fetch(0);
    }

    private CompletableFuture<RunningQuery.Answer> fetch(int position) {
        return query.call(
                source.node(),
                new QueryRequest.Fetch(source.execution(), QueryRequest.Fetch.ALL, position));
    }

    @Override
    public boolean hasNext() {
        while (!rows.hasNext()) {
            if (!blocks.isEmpty()) {
                rows = BlockBuffer.rowsOf(blocks.remove());
            } else if (next == null) {
                return false;
            } else {
                RunningQuery.Answer answer = query.await(next);
                query.finish(answer);
                QueryReply.Blocks page = (QueryReply.Blocks) answer.reply();
                blocks.addAll(page.blocks());
                next = page.next() == QueryReply.Blocks.END ? null : fetch(page.next());
            }
        }
        return true;
    }

    @Override
    public R next() {
        if (!hasNext()) {
            throw new NoSuchElementException();
        }
        return format.decode(rows.next());
    }
}
