package dev.quorate.internal.kv.rdb;

import com.moilioncircle.redis.replicator.Constants;
import dev.quorate.internal.kv.rdb.RdbValue.Consumer;
import dev.quorate.internal.kv.rdb.RdbValue.Entries;
import dev.quorate.internal.kv.rdb.RdbValue.Entry;
import dev.quorate.internal.kv.rdb.RdbValue.EntryId;
import dev.quorate.internal.kv.rdb.RdbValue.Group;
import dev.quorate.internal.kv.rdb.RdbValue.Pending;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.TreeMap;

/// Reads one stream, and checks that commands can create it. [RdbStreamWriter] has the layout.
final class RdbStreamReader {
    private final RdbInput in;
    private final int revision;
    private boolean hasReleased;
    private final List<Entry> entries = new ArrayList<>();

    /// @param revision 1 since Redis 5.0, 2 (with counters) since 7.0, 3 (with the time of a
    ///   consumer's last success) since 7.2, 4 (with idempotent producers) since 8.6, 5 (with
    ///   `XNACK`) since 8.8
    RdbStreamReader(RdbInput in, int revision) {
        this.in = in;
        this.revision = revision;
    }

    RdbValue read() throws IOException {
        for (long left = in.count(); left > 0; left--) {
            ByteBuffer first = in.string().asBuffer();
            List<Bytes> node = in.listpack();
            try {
                readNode(new EntryId(first.getLong(), first.getLong()), node.iterator());
                require(!first.hasRemaining());
            } catch (BufferUnderflowException | NoSuchElementException | NumberFormatException _) {
                in.flaw(invalid());
            }
        }
        require(in.count() == entries.size());
        EntryId last = id();
        require(last.compareTo(top()) >= 0);
        EntryId maxDeleted = EntryId.ZERO;
        long addedCount = entries.size();
        if (revision >= 2) {
            id(); // of the first entry
            maxDeleted = id();
            addedCount = in.count();
            require(addedCount >= entries.size());
        }
        List<Group> groups = new ArrayList<>();
        Set<Bytes> names = new HashSet<>();
        for (long left = in.count(); left > 0; left--) {
            groups.add(group(last));
            require(names.add(groups.getLast().name()));
        }
        if (revision >= 4) {
            skipProducers();
        }
        return hasReleased
                ? new RdbValue.Unsupported("stream with entries that XNACK has released")
                : new Entries(entries, last, maxDeleted, addedCount, groups);
    }

    /// Passes over the IDs by which `XADD … IDMP` recognises a repeated request.
    private void skipProducers() throws IOException {
        in.number(); // how long they are kept
        in.number(); // how many are kept
        for (long producers = in.count(); producers > 0; producers--) {
            in.string();
            for (long left = in.count(); left > 0; left--) {
                in.string();
                id();
            }
        }
        in.number(); // statistics
        in.number();
    }

    /// The counter that Redis gives a group from a file without counters; -1 if it is unknown.
    private long estimatedReadCount(EntryId delivered, EntryId last) {
        if (entries.isEmpty() || delivered.equals(last)) {
            return entries.size();
        }
        int order = delivered.compareTo(entries.getFirst().id());
        return order < 0 ? 0 : order == 0 ? 1 : -1;
    }

    private void readNode(EntryId first, Iterator<Bytes> node) throws IOException {
        long expectedCount = entries.size() + integer(node);
        integer(node); // number of deleted ones
        List<Bytes> commonNames = new ArrayList<>();
        for (long left = integer(node); left > 0; left--) {
            commonNames.add(node.next());
        }
        integer(node);
        while (node.hasNext()) {
            long flags = integer(node);
            EntryId id =
                    new EntryId(first.millis() + integer(node), first.sequence() + integer(node));
            List<Bytes> content = new ArrayList<>();
            if ((flags & Constants.STREAM_ITEM_FLAG_SAMEFIELDS) != 0) {
                for (Bytes name : commonNames) {
                    content.add(in.charged(name));
                    content.add(node.next());
                }
            } else {
                for (long left = integer(node); left > 0; left--) {
                    content.add(node.next());
                    content.add(node.next());
                }
            }
            integer(node); // for reading backwards
            if ((flags & Constants.STREAM_ITEM_FLAG_DELETED) == 0) {
                require(!content.isEmpty() && id.compareTo(top()) > 0);
                entries.add(new Entry(id, content));
            }
        }
        require(entries.size() == expectedCount);
    }

    private EntryId top() {
        return entries.isEmpty() ? EntryId.ZERO : entries.getLast().id();
    }

    private Group group(EntryId last) throws IOException {
        Bytes name = in.string();
        EntryId delivered = id();
        long readCount = revision >= 2 ? in.number() : estimatedReadCount(delivered, last);
        require(readCount >= -1);
        Map<EntryId, Pending> unassigned = new TreeMap<>();
        for (long left = in.count(); left > 0; left--) {
            EntryId id = fixedId();
            require(!id.equals(EntryId.ZERO));
            unassigned.put(id, new Pending(id, in.readLong(8), in.count()));
        }
        List<Consumer> consumers = new ArrayList<>();
        for (long left = in.count(); left > 0; left--) {
            consumers.add(consumer(unassigned));
        }
        for (long left = revision >= 5 ? in.count() : 0; left > 0; left--) {
            require(unassigned.remove(fixedId()) != null);
            hasReleased = true;
        }
        require(unassigned.isEmpty());
        return new Group(name, delivered, readCount, consumers);
    }

    private Consumer consumer(Map<EntryId, Pending> unassigned) throws IOException {
        Bytes name = in.string();
        long seenMillis = in.readLong(8);
        if (revision >= 3) {
            in.readLong(8);
        }
        List<Pending> own = new ArrayList<>();
        for (long left = in.count(); left > 0; left--) {
            Pending pending = unassigned.remove(fixedId());
            if (pending == null) {
                in.flaw(invalid());
            } else {
                own.add(pending);
            }
        }
        own.sort(Comparator.comparing(Pending::id));
        return new Consumer(name, seenMillis, own);
    }

    private EntryId id() throws IOException {
        return new EntryId(in.number(), in.number());
    }

    private EntryId fixedId() throws IOException {
        return new EntryId(
                in.readLong(8, /* littleEndian= */ false),
                in.readLong(8, /* littleEndian= */ false));
    }

    private static long integer(Iterator<Bytes> node) {
        return Long.parseLong(node.next().toUtf8());
    }

    private void require(boolean condition) {
        if (!condition) {
            in.flaw(invalid());
        }
    }

    private RdbException invalid() {
        return RdbException.damaged("inconsistent stream before byte " + in.position());
    }
}
