package dev.quorate.peers;

import dev.quorate.peers.YardstickMember.Item;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// The log file of a [YardstickMember]: preallocated, overwritten from its start when it is full,
/// and forced once for everything that was appended in the meantime.
final class YardstickLog {
    private static final int BUFFER_BYTES = 4 << 20;
    private static final long FILE_BYTES = 64L << 20;
    private static final int HEADER_BYTES = 20;

    private final FileChannel file;
    private final Consumer<List<Item>> forced;
    private final BlockingQueue<List<Item>> queue = new LinkedBlockingQueue<>();
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
    private final CRC32C checksum = new CRC32C();
    private final Thread thread = Thread.ofPlatform().daemon().unstarted(this::run);
    private long position;

    YardstickLog(Path directory, Consumer<List<Item>> forced) throws IOException {
        this.forced = forced;
        Files.createDirectories(directory);
        file =
                FileChannel.open(
                        directory.resolve("log"),
                        StandardOpenOption.CREATE,
                        StandardOpenOption.WRITE);
        for (long at = 0; at < FILE_BYTES; at += BUFFER_BYTES) {
            file.write(buffer.clear(), at);
        }
        file.force(true);
    }

    void start() {
        thread.start();
    }

    void append(List<Item> items) {
        queue.add(items);
    }

    private void run() {
        try {
            List<List<Item>> batches = new ArrayList<>();
            while (true) {
                batches.clear();
                batches.add(queue.take());
                queue.drainTo(batches);
                List<Item> items = batches.stream().flatMap(List::stream).toList();
                items.forEach(this::write);
                flush();
                file.force(false);
                forced.accept(items);
            }
        } catch (InterruptedException | ClosedByInterruptException e) {
            Thread.currentThread().interrupt(); // closed
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void write(Item item) {
        if (buffer.remaining() < HEADER_BYTES + item.payload().length) {
            try {
                flush();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        checksum.reset();
        checksum.update(item.payload());
        buffer.putInt(item.group())
                .putLong(item.index())
                .putInt((int) checksum.getValue())
                .putInt(item.payload().length)
                .put(item.payload());
    }

    private void flush() throws IOException {
        buffer.flip();
        if (position + buffer.remaining() > FILE_BYTES) {
            position = 0;
        }
        position += file.write(buffer, position);
        buffer.clear();
    }

    void close() throws IOException {
        thread.interrupt();
        file.close();
    }
}
