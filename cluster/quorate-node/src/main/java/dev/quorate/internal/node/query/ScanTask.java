package dev.quorate.internal.node.query;

import dev.quorate.internal.gather.QueryReply;
import dev.quorate.internal.gather.QueryRequest;
import dev.quorate.query.MergedIterator;
import dev.quorate.query.QueryFailure;
import dev.quorate.query.ScanOperation;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// Keeps the position of a stream in one partition's views. Each fetch computes the next rows.
final class ScanTask<V, Q, R> extends QueryTask {
    /// The first pages are small: a caller often takes only a few rows.
    private static final long FIRST_BYTES = 4 << 10;

    private static final int ROWS_PER_CHECK = 256;

    private final ViewsTask views;
    private final ScanOperation<V, Q, R> scan;
    private final Bytes encodedRequest;
    private final AtomicInteger nextPosition = new AtomicInteger();
    private @Nullable Iterator<R> rows;

    ScanTask(
            QueryHost host,
            long execution,
            QueryRequest request,
            ViewsTask views,
            ScanOperation<V, Q, R> scan,
            Bytes encodedRequest) {
        super(host, execution, request, views);
        this.views = views;
        this.scan = scan;
        this.encodedRequest = encodedRequest;
    }

    @Override
    void start() {
        send(new QueryReply.Result(Bytes.EMPTY, 0).encode());
    }

    @Override
    QueryReply.Blocks fetch(QueryRequest.Fetch fetch) {
        // a repeated fetch must not skip rows, nor run beside the first one
        if (!nextPosition.compareAndSet(fetch.position(), Integer.MIN_VALUE)) {
            throw QueryFailure.lost("page " + fetch.position() + " of the stream was read already");
        }
        QueryReply.Blocks page = views.reading(() -> read(fetch.position()));
        nextPosition.set(fetch.position() + 1);
        return page;
    }

    private QueryReply.Blocks read(int position) {
        if (rows == null) {
            Q asked = scan.requests().decode(encodedRequest);
            List<Iterator<R>> groups = new ArrayList<>();
            views.forEach(
                    scan.viewType(),
                    (view, mask) -> groups.add(scan.run(view, mask, asked, budget)));
            rows = new MergedIterator<>(groups, scan.order(asked));
        }
        long bytesMax = Math.min(fetchBytes(), FIRST_BYTES << Math.min(position, 10));
        BytesWriter block = new BytesWriter();
        for (int count = 1; block.length() < bytesMax && rows.hasNext(); count++) {
            block.bytes(scan.results().encode(rows.next()));
            if (count % ROWS_PER_CHECK == 0) {
                budget.check();
            }
        }
        return new QueryReply.Blocks(
                List.of(block.finish()), rows.hasNext() ? position + 1 : QueryReply.Blocks.END);
    }
}
