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
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/// Writes a stream in the layout of Redis 7.0.
///
/// ```text
/// stream:   nodes length last-ID first-ID max-deleted-ID entries-added groups
/// node:     first-ID listpack(count deleted-count common-names 0 entry...)
/// entry:    flags ID-minus-first-ID (values of the common names | names and values) size
/// group:    name delivered-ID entries-read pending(ID time count) consumers
/// consumer: name seen-time pending(ID)
/// ```
final class RdbStreamWriter {
    private static final int NODE_ENTRIES_MAX = 100;
    private static final int NODE_BYTES = 4096;

    private final RdbOutput out;
    private final ListpackLayout layout;

    RdbStreamWriter(RdbOutput out, ListpackLayout layout) {
        this.layout = layout;
        this.out = out;
    }

    void write(Entries stream) throws IOException {
        List<Entry> entries = stream.entries();
        List<List<Entry>> nodes = nodes(entries);
        out.number(nodes.size());
        for (List<Entry> node : nodes) {
            out.string(Bytes.wrap(fixed(node.getFirst().id())));
            out.string(pack(node));
        }
        out.number(entries.size());
        write(stream.last());
        write(entries.isEmpty() ? EntryId.ZERO : entries.getFirst().id());
        write(stream.maxDeleted());
        out.number(stream.addedCount());
        out.number(stream.groups().size());
        for (Group group : stream.groups()) {
            write(group);
        }
    }

    private static List<List<Entry>> nodes(List<Entry> entries) {
        List<List<Entry>> nodes = new ArrayList<>();
        int start = 0;
        long bytes = 0;
        for (int end = 1; end <= entries.size(); end++) {
            bytes += entries.get(end - 1).content().stream().mapToLong(Bytes::length).sum();
            if (end == entries.size() || end - start == NODE_ENTRIES_MAX || bytes >= NODE_BYTES) {
                nodes.add(entries.subList(start, end));
                start = end;
                bytes = 0;
            }
        }
        return nodes;
    }

    private Bytes pack(List<Entry> node) {
        EntryId first = node.getFirst().id();
        List<Bytes> commonNames = everyOther(node.getFirst(), 0);
        ListpackBuilder pack = new ListpackBuilder(layout);
        pack.add(node.size());
        pack.add(0);
        pack.add(commonNames.size());
        commonNames.forEach(pack::add);
        pack.add(0);
        for (Entry entry : node) {
            boolean isCommon = everyOther(entry, 0).equals(commonNames);
            int before = pack.count();
            pack.add(isCommon ? Constants.STREAM_ITEM_FLAG_SAMEFIELDS : 0);
            pack.add(entry.id().millis() - first.millis());
            pack.add(entry.id().sequence() - first.sequence());
            if (isCommon) {
                everyOther(entry, 1).forEach(pack::add);
            } else {
                pack.add(entry.content().size() / 2);
                entry.content().forEach(pack::add);
            }
            pack.add(pack.count() - before);
        }
        return pack.finish();
    }

    private static List<Bytes> everyOther(Entry entry, int offset) {
        return IntStream.range(0, entry.content().size() / 2)
                .mapToObj(i -> entry.content().get(2 * i + offset))
                .toList();
    }

    private void write(Group group) throws IOException {
        out.string(group.name());
        write(group.delivered());
        out.number(group.readCount());
        List<Pending> all =
                group.consumers().stream()
                        .flatMap(consumer -> consumer.pending().stream())
                        .sorted(Comparator.comparing(Pending::id))
                        .toList();
        out.number(all.size());
        for (Pending pending : all) {
            out.raw(fixed(pending.id()));
            out.time(pending.deliveredMillis());
            out.number(pending.deliveryCount());
        }
        out.number(group.consumers().size());
        for (Consumer consumer : group.consumers()) {
            out.string(consumer.name());
            out.time(consumer.seenMillis());
            out.number(consumer.pending().size());
            for (Pending pending : consumer.pending()) {
                out.raw(fixed(pending.id()));
            }
        }
    }

    private void write(EntryId id) throws IOException {
        out.number(id.millis());
        out.number(id.sequence());
    }

    private static byte[] fixed(EntryId id) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.millis())
                .putLong(id.sequence())
                .array();
    }
}
