package dev.quorate.kv.rdb;

import com.moilioncircle.redis.replicator.Constants;
import dev.quorate.kv.rdb.RdbValue.Consumer;
import dev.quorate.kv.rdb.RdbValue.Entries;
import dev.quorate.kv.rdb.RdbValue.Entry;
import dev.quorate.kv.rdb.RdbValue.EntryId;
import dev.quorate.kv.rdb.RdbValue.Group;
import dev.quorate.kv.rdb.RdbValue.Pending;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Reads one stream, and checks that commands can create it. [RdbStreamWriter] has the layout.
final class RdbStreamReader {
    private final RdbInput in;
    private final int revision;
    private final List<Entry> entries = new ArrayList<>();

    /// @param revision 1 since Redis 5.0, 2 (with counters) since 7.0, 3 (with the time of a
    ///   consumer's last success) since 7.2
    RdbStreamReader(RdbInput in, int revision) {
        this.in = in;
        this.revision = revision;
    }

    Entries read() throws IOException {
        for (long left = in.count(); left > 0; left--) {
            ByteBuffer first = in.string().asBuffer();
            require(first.remaining() == 2 * Long.BYTES);
            readNode(new EntryId(first.getLong(), first.getLong()), in.listpack().iterator());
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
            groups.add(group());
            require(names.add(groups.getLast().name()));
        }
        return new Entries(entries, last, maxDeleted, addedCount, groups);
    }

    private void readNode(EntryId first, Iterator<Bytes> node) throws IOException {
        integer(node); // number of entries
        integer(node); // number of deleted ones
        List<Bytes> commonNames = new ArrayList<>();
        for (long left = integer(node); left > 0; left--) {
            commonNames.add(next(node));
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
                    content.add(next(node));
                }
            } else {
                for (long left = integer(node); left > 0; left--) {
                    content.add(next(node));
                    content.add(next(node));
                }
            }
            integer(node); // for reading backwards
            if ((flags & Constants.STREAM_ITEM_FLAG_DELETED) == 0) {
                require(!content.isEmpty() && id.compareTo(top()) > 0);
                entries.add(new Entry(id, content));
            }
        }
    }

    private EntryId top() {
        return entries.isEmpty() ? EntryId.ZERO : entries.getLast().id();
    }

    private Group group() throws IOException {
        Bytes name = in.string();
        EntryId delivered = id();
        long readCount = revision >= 2 ? in.number() : -1;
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
                throw invalid();
            }
            own.add(pending);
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

    private long integer(Iterator<Bytes> node) throws RdbException {
        return Long.parseLong(next(node).toUtf8());
    }

    private Bytes next(Iterator<Bytes> node) throws RdbException {
        require(node.hasNext());
        return node.next();
    }

    private void require(boolean condition) throws RdbException {
        if (!condition) {
            throw invalid();
        }
    }

    private RdbException invalid() {
        return RdbException.damaged("inconsistent stream before byte " + in.position());
    }
}
