package dev.quorate.internal.kv.state;

import dev.quorate.internal.rows.engine.CrashableEngine.SimulatedCrash;
import dev.quorate.internal.storage.Disk;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/// A directory in memory that simulates a crash before any operation. After it, unforced contents
/// and names may or may not exist.
final class CrashableDisk implements Disk {
    private static final class Content {
        byte[] now = {};
        byte[] forced = {};
    }

    /// The names after each change since they were forced, from the durable to the current ones.
    private final List<TreeMap<String, Content>> names = new ArrayList<>(List.of(new TreeMap<>()));

    private long operationsLeft = Long.MAX_VALUE;

    /// Simulates a crash after a number of further operations.
    void crashAfter(long operations) {
        operationsLeft = operations;
    }

    /// All possible states after a crash at this moment, each as a separate disk.
    List<CrashableDisk> possibleStates() {
        List<CrashableDisk> all = new ArrayList<>();
        for (TreeMap<String, Content> state : names) {
            for (boolean written : new boolean[] {false, true}) {
                CrashableDisk disk = new CrashableDisk();
                state.forEach((name, content) -> {
                    Content kept = new Content();
                    kept.now = written ? content.now.clone() : content.forced.clone();
                    kept.forced = kept.now.clone();
                    disk.names.getFirst().put(name, kept);
                });
                all.add(disk);
            }
        }
        return all;
    }

    private void step() {
        if (operationsLeft-- <= 0) {
            throw new SimulatedCrash();
        }
    }

    private Map<String, Content> changedNames() {
        step();
        TreeMap<String, Content> next = new TreeMap<>(names.getLast());
        names.add(next);
        return next;
    }

    private Content of(String file) {
        return Objects.requireNonNull(names.getLast().get(file), file);
    }

    @Override
    public List<String> list() {
        return List.copyOf(names.getLast().keySet());
    }

    @Override
    public long size(String file) {
        Content content = names.getLast().get(file);
        return content == null ? -1 : content.now.length;
    }

    @Override
    public int read(String file, long offset, ByteBuffer target) {
        byte[] bytes = of(file).now;
        int length = (int) Math.min(target.remaining(), bytes.length - offset);
        target.put(bytes, (int) offset, length);
        return length;
    }

    @Override
    public void preallocate(String file, long bytes) {
        Content content = new Content();
        content.now = new byte[(int) bytes];
        changedNames().put(file, content);
    }

    @Override
    public void write(String file, long offset, ByteBuffer source) {
        step();
        Content content = of(file);
        int end = (int) offset + source.remaining();
        byte[] next = Arrays.copyOf(content.now, Math.max(end, content.now.length));
        source.get(next, (int) offset, end - (int) offset);
        content.now = next;
    }

    @Override
    public void force(String file) {
        step();
        of(file).forced = of(file).now.clone();
    }

    @Override
    public void rename(String from, String to) {
        Map<String, Content> next = changedNames();
        next.put(to, Objects.requireNonNull(next.remove(from), from));
    }

    @Override
    public void delete(String file) {
        changedNames().remove(file);
    }

    @Override
    public void forceNames() {
        step();
        names.subList(0, names.size() - 1).clear();
    }
}
