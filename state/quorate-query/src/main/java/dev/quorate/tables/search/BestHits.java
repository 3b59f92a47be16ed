package dev.quorate.tables.search;

import dev.quorate.query.Budget;
import dev.quorate.tables.Column;
import dev.quorate.tables.Row;
import dev.quorate.tables.RowValues;
import dev.quorate.tables.Tuple;
import java.util.List;
import java.util.PriorityQueue;

/// The hits of one group with the lowest scores, and among equal ones the lowest keys.
final class BestHits {
    static final int ROWS_PER_CHECK = 1_024;
    private static final long SPARE_BYTES_MAX = 1 << 20;

    private final SearchRequest request;
    private final Budget budget;
    private final List<Column> columns;
    private final PriorityQueue<Hit> best = new PriorityQueue<>(Hit.NEAREST_FIRST.reversed());
    private long bytes;
    private long reservedBytes;
    private int offered;

    BestHits(SearchRequest request, Budget budget) {
        this.request = request;
        this.budget = budget;
        columns = request.table().columns().subList(0, request.fetched());
    }

    boolean isFull() {
        return best.size() >= request.count();
    }

    /// The highest score that may still be kept.
    double worst() {
        return isFull() ? best.element().score() : Double.POSITIVE_INFINITY;
    }

    /// Whether a row would be kept. It reads at most the key, so that equal scores cost no rows.
    boolean admits(RowValues row, double score) {
        return score < worst()
                || (score == worst()
                        && (!isFull()
                                || String.valueOf(row.get(0)).compareTo(best.element().key()) < 0));
    }

    void offer(RowValues row, double score) {
        if (++offered % ROWS_PER_CHECK == 0) {
            budget.check();
        }
        if (score <= worst()) {
            Hit hit = new Hit(new Row(columns, Tuple.copyOf(row, columns.size())), score + 0.0);
            best.add(hit);
            bytes +=
                    hit.row().values().memoryBytes()
                            - (best.size() > request.count()
                                    ? best.remove().row().values().memoryBytes()
                                    : 0);
            if (bytes > reservedBytes) {
                long wanted = bytes + Math.min(bytes, SPARE_BYTES_MAX);
                budget.reserve(wanted - reservedBytes);
                reservedBytes = wanted;
            }
        }
    }

    void clear() {
        best.clear();
        bytes = 0;
    }

    /// Hits that are merged with others are at most as many again; all others stay reserved.
    List<Hit> finish() {
        budget.release(request.count() <= Hit.COUNT_MAX ? reservedBytes : reservedBytes - bytes);
        return sorted();
    }

    /// The hits, which stay reserved.
    List<Hit> sorted() {
        return best.stream().sorted(Hit.NEAREST_FIRST).toList();
    }
}
