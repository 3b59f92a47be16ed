package dev.quorate.internal.gather;

import dev.quorate.query.QueryFailure;
import dev.quorate.query.SpillBuffer;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// A [SpillBuffer] that packs rows into blocks, which travel between nodes as they are.
/// Thread-safe.
public final class BlockBuffer implements SpillBuffer {
    /// Blocks stay in memory while the query uses less than this part of its limit.
    private static final int MEMORY_DIVISOR = 4;

    private static final int BLOCK_BYTES_MAX = 64 << 10;
    private static final int BLOCKS_PER_BUDGET = 1024;

    /// @param content null if it is in the file
    private record Block(@Nullable Bytes content, long position, int length) {}

    private static final class Blocks {
        final List<Block> complete = new ArrayList<>();
        @Nullable BytesWriter open;
        long bytes;
    }

    private final WorkBudget budget;
    private final QueryResources resources;
    private final int blockBytes;
    private final List<Blocks> lists = new ArrayList<>();
    private SpillFiles.@Nullable Opened file;
    private long memoryBytes;
    private long fileBytes;
    private boolean isClosed;

    BlockBuffer(WorkBudget budget, QueryResources resources) {
        this.budget = budget;
        this.resources = resources;
        blockBytes = Math.clamp(budget.bytesMax() / BLOCKS_PER_BUDGET, 16, BLOCK_BYTES_MAX);
    }

    /// The rows of a block.
    public static Iterator<Bytes> rowsOf(Bytes block) {
        BytesReader in = new BytesReader(block);
        List<Bytes> rows = new ArrayList<>();
        while (in.hasMore()) {
            rows.add(in.bytes());
        }
        return rows.iterator();
    }

    private Blocks list(int list) {
        if (isClosed) {
            throw QueryFailure.lost("a buffer was used after its end");
        }
        while (lists.size() <= list) {
            lists.add(new Blocks());
        }
        return lists.get(list);
    }

    @Override
    public synchronized void add(int list, Bytes row) {
        Blocks blocks = list(list);
        BytesWriter open = blocks.open;
        if (open == null) {
            budget.reserve(blockBytes);
            memoryBytes += blockBytes;
            open = new BytesWriter();
            blocks.open = open;
        }
        blocks.bytes += Integer.BYTES + row.length();
        if (open.bytes(row).length() >= blockBytes) {
            seal(blocks);
        }
    }

    /// Appends the rows of another buffer's block.
    public synchronized void addBlock(int list, Bytes block) {
        list(list).bytes += block.length();
        store(list(list), block);
    }

    private void seal(Blocks blocks) {
        BytesWriter open = blocks.open;
        if (open != null) {
            blocks.open = null;
            budget.release(blockBytes);
            memoryBytes -= blockBytes;
            store(blocks, open.finish());
        }
    }

    private void store(Blocks blocks, Bytes block) {
        if (budget.tryReserve(block.length(), MEMORY_DIVISOR)) {
            memoryBytes += block.length();
            blocks.complete.add(new Block(block, 0, block.length()));
            return;
        }
        resources.addSpill(block.length());
        fileBytes += block.length();
        if (file == null) {
            file = resources.files().create();
        }
        blocks.complete.add(new Block(null, file.append(block), block.length()));
    }

    /// The complete blocks of a list, or of all lists for [QueryRequest.Fetch#ALL].
    private List<Block> blocksOf(int list) {
        List<Block> all = new ArrayList<>();
        for (Blocks blocks : list == QueryRequest.Fetch.ALL ? lists : List.of(list(list))) {
            seal(blocks);
            all.addAll(blocks.complete);
        }
        return all;
    }

    private synchronized Bytes contentOf(Block block) {
        if (isClosed) {
            throw QueryFailure.lost("a buffer was read after its end");
        }
        Bytes content = block.content();
        return content != null
                ? content
                : Objects.requireNonNull(file).read(block.position(), block.length());
    }

    /// Reads blocks from a position on, at least one and about `bytesMax`.
    public synchronized QueryReply.Blocks read(int list, int position, long bytesMax) {
        List<Block> all = blocksOf(list);
        List<Bytes> read = new ArrayList<>();
        int next = position;
        for (long bytes = 0; next < all.size() && bytes < bytesMax; next++) {
            read.add(contentOf(all.get(next)));
            bytes += read.getLast().length();
        }
        return new QueryReply.Blocks(read, next < all.size() ? next : QueryReply.Blocks.END);
    }

    @Override
    public synchronized Iterable<Bytes> rows(int list) {
        List<Block> blocks = blocksOf(list);
        return () -> new Reading(blocks.iterator());
    }

    private final class Reading implements Iterator<Bytes> {
        private final Iterator<Block> blocks;
        private Iterator<Bytes> rows = Collections.emptyIterator();

        Reading(Iterator<Block> blocks) {
            this.blocks = blocks;
        }

        @Override
        public boolean hasNext() {
            while (!rows.hasNext() && blocks.hasNext()) {
                budget.check();
                rows = rowsOf(contentOf(blocks.next()));
            }
            return rows.hasNext();
        }

        @Override
        public Bytes next() {
            if (!hasNext()) {
                throw new NoSuchElementException();
            }
            return rows.next();
        }
    }

    @Override
    public synchronized long bytes(int list) {
        return list(list).bytes;
    }

    /// Ends the open blocks, and returns the size of all lists.
    public synchronized long finish() {
        lists.forEach(this::seal);
        return lists.stream().mapToLong(blocks -> blocks.bytes).sum();
    }

    @Override
    public synchronized void close() {
        if (!isClosed) {
            isClosed = true;
            lists.clear();
            budget.release(memoryBytes);
            budget.closed(this);
            resources.addSpill(-fileBytes);
            if (file != null) {
                file.delete();
            }
        }
    }
}
