package dev.quorate.internal.rows.fetch;

import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.rows.transfer.RowQuery;
import dev.quorate.internal.rows.transfer.RowReplies;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.internal.types.Limits;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.SlotSet;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// The stored rows of all groups, fetched on demand under the locks of one run. Only keys, entities
/// and elements exist here: each group derives the other rows itself.
public final class FetchedRows implements RowSource {
    /// The layout at the coordinator; groups exchange only suffixes.
    public static final Rows ROWS = new Rows(GroupId.METADATA, 0);

    /// Memory for elements and long strings; beyond it they are fetched again.
    private static final long CACHE_BYTES = 32 << 20;

    private static final int ROW_BYTES = 160;

    /// Limits of the queries that are sent together, and of the long strings in their replies.
    private static final int QUERY_BYTES = 256 << 10;

    private static final int VALUES_BYTES = 2 << 20;

    /// What a request with a limited reply may fetch: so many times the limit, and at least this
    /// size.
    private static final int LIMIT_FACTOR = 8;

    private static final int LIMITED_BYTES_MIN = 256 << 10;

    /// Size of the replies for keys beyond which undeclared ones come without their values. Those
    /// are then fetched through the cache, which is bounded.
    private static final long EAGER_BYTES = 16 << 20;

    private final SlotAccess access;
    private final Map<Bytes, RowReplies.Header> headers = new HashMap<>();
    private final Map<Bytes, Bytes> longStrings = new HashMap<>();

    /// Keys whose long strings will probably be needed, in that order.
    private final LinkedHashSet<Bytes> expected = new LinkedHashSet<>();

    /// Keys whose paged strings were not fetched as a whole, by the start of their rows.
    private final Map<Bytes, Bytes> pagedKeys = new HashMap<>();

    /// By the start of their rows.
    private final Map<Bytes, FetchedElements> collections = new HashMap<>();

    private long cachedBytes;

    /// Size of the long strings that the cache of the run has, too.
    private long pinnedBytes;

    private boolean allowsLarge;

    /// Size of the fetched keys with their replies, which are kept until the run ends.
    private long keyBytes;

    /// Size of the elements and long strings that the present request may still fetch.
    private long leftBytes = Long.MAX_VALUE;

    FetchedRows(SlotAccess access) {
        this.access = access;
    }

    /// Sets whether the present request has memory for strings that are not small.
    public void allowLarge(boolean allows) {
        allowsLarge = allows;
    }

    /// Ends the present request before it has collected a reply far above this limit.
    ///
    /// @param replyBytes [Integer#MAX_VALUE] for no limit
    public void limit(int replyBytes) {
        leftBytes =
                replyBytes == Integer.MAX_VALUE
                        ? Long.MAX_VALUE
                        : Math.max(LIMITED_BYTES_MIN, (long) LIMIT_FACTOR * replyBytes);
    }

    /// Fetches keys that a script or pattern names.
    public void fetchUndeclared(List<Bytes> keys) {
        int share = KeyRead.share(keyBytes > EAGER_BYTES ? Integer.MAX_VALUE : keys.size());
        fetch(keys.stream().map(key -> KeyRead.of(key, share, List.of())).toList());
    }

    /// The number of fetched keys.
    public int keyCount() {
        return headers.size();
    }

    /// Their size, with their replies.
    public long keyBytes() {
        return keyBytes;
    }

    public boolean has(Bytes key) {
        return headers.containsKey(key);
    }

    /// The slots of all keys that were fetched.
    public SlotSet slots() {
        return SlotSet.of(
                headers.keySet().stream().mapToInt(key -> KeySlot.of(key.toByteArray())).toArray());
    }

    /// Fetches keys together, unless they are known.
    public void fetch(List<KeyRead> reads) {
        List<KeyRead> some = new ArrayList<>(reads.size());
        int bytes = 0;
        for (KeyRead read : reads) {
            if (!has(read.query().key()) || !read.query().names().isEmpty()) {
                some.add(read);
                bytes += read.encoded().content().length();
            }
            if (bytes > QUERY_BYTES) {
                ask(some, this::addKey);
                some.clear();
                bytes = 0;
            }
        }
        ask(some, this::addKey);
    }

    private void ask(List<KeyRead> reads, BiConsumer<RowQuery.Key, Bytes> receiver) {
        List<SlotBytes> queries = new ArrayList<>(reads.size());
        for (KeyRead read : reads) {
            access.lockKey(read.query().slot(), read.query().key());
            queries.add(read.encoded());
        }
        List<Bytes> replies = reads.isEmpty() ? List.of() : access.read(queries);
        for (int i = 0; i < replies.size(); i++) {
            receiver.accept(reads.get(i).query(), replies.get(i));
        }
    }

    private void addKey(RowQuery.Key query, Bytes reply) {
        BytesReader in = new BytesReader(reply);
        RowReplies.Header header = RowReplies.Header.read(in);
        headers.put(query.key(), header);
        keyBytes += (long) query.key().length() + reply.length();
        if (header.isPaged()) {
            pagedKeys.put(startOfPages(query, header), query.key());
        }
        if (header.stringBytes() > 0
                && header.stringBytes() <= Limits.SMALL_VALUE_BYTES_MAX
                && query.bytesMax() > 0) {
            expected.add(query.key());
        }
        if (!header.row().isEmpty() && header.row().at(0) != Cell.STRING) {
            Cell cell = Cell.decode(header.row());
            addCollection(
                    query.slot(),
                    cell.stamp(),
                    cell.kind() == Cell.SORTED_SET ? 2 : 1,
                    /* isStored= */ true);
            addSpans(in);
        }
    }

    /// Registers the consecutive stamps of a collection, and that of its index.
    ///
    /// @param isStored whether its group may have elements of it
    public void addCollection(int slot, long stamp, int stamps, boolean isStored) {
        for (int i = 0; i < stamps; i++) {
            addStamp(slot, stamp + i, isStored);
        }
        addStamp(slot, Cell.indexStamp(stamp), isStored);
    }

    private void addStamp(int slot, long stamp, boolean isStored) {
        Bytes start = ROWS.field(slot / KeySlot.PER_VSHARD, stamp, Bytes.EMPTY);
        Bytes end = ROWS.field(slot / KeySlot.PER_VSHARD, stamp + 1, Bytes.EMPTY);
        FetchedElements elements =
                collections.computeIfAbsent(
                        start, _ -> new FetchedElements(slot, start, end, this::fetchPage));
        if (!isStored) {
            elements.cover(start, end);
        }
    }

    private void fetchPage(RowQuery.Page page) {
        makeRoom();
        addSpans(new BytesReader(access.readUncached(page.slot(), page.encode())));
    }

    private void addSpans(BytesReader in) {
        while (in.hasMore()) {
            RowReplies.Span span = RowReplies.Span.read(in);
            Bytes from = ROWS.withSuffix(span.from());
            FetchedElements elements = collectionOf(from);
            List<Bytes> found = span.rowsAndValues();
            for (int i = 0; i < found.size(); i += 2) {
                elements.put(ROWS.withSuffix(found.get(i)), found.get(i + 1));
                cached((long) ROW_BYTES + found.get(i).length() + found.get(i + 1).length());
            }
            elements.cover(from, ROWS.withSuffix(span.to()));
        }
    }

    private void cached(long bytes) {
        cachedBytes += bytes;
        leftBytes -= bytes;
    }

    private void makeRoom() {
        if (leftBytes < 0) {
            throw LimitExceeded.ofWideRequest();
        }
        if (cachedBytes > CACHE_BYTES) {
            collections.values().forEach(FetchedElements::evict);
            longStrings.clear();
            cachedBytes = 0;
        }
    }

    private FetchedElements collectionOf(Bytes row) {
        return Objects.requireNonNull(collections.get(Rows.collectionOf(row)));
    }

    /// The slot of a row whose key was fetched.
    int slotOf(Bytes row) {
        if (Rows.isEntityRow(row)) {
            return Rows.entityOf(row).slot();
        }
        return Rows.isDataRow(row)
                ? KeySlot.of(Rows.keyOfData(row).toByteArray())
                : collectionOf(row).slot();
    }

    public RowReplies.Header header(Bytes key) {
        if (!has(key)) {
            fetch(List.of(KeyRead.of(key, KeyRead.share(1), List.of())));
        }
        return Objects.requireNonNull(headers.get(key));
    }

    /// The query for the head of an entity.
    public static SlotBytes fetching(EntityName name) {
        return new SlotBytes(name.slot(), new RowQuery.Head(name.slot(), name).encode());
    }

    private @Nullable Bytes head(EntityName name) {
        SlotBytes query = fetching(name);
        Bytes head = access.read(query.slot(), query.content());
        if (head.isEmpty()) {
            return null;
        }
        EntityHead.decode(head)
                .parts()
                .forEach(part -> addStamp(query.slot(), part.stamp(), /* isStored= */ true));
        return head;
    }

    @Override
    public @Nullable Bytes get(Bytes row) {
        if (Rows.isEntityRow(row)) {
            return head(Rows.entityOf(row));
        }
        if (!Rows.isDataRow(row)) {
            return Rows.isElementRow(row) ? collectionOf(row).get(row) : null;
        }
        Bytes key = Rows.keyOfData(row);
        RowReplies.Header header = header(key);
        if (header.missingBytes() == 0) {
            return header.row().isEmpty() ? null : header.row();
        }
        if (!allowsLarge && header.missingBytes() > Limits.SMALL_VALUE_BYTES_MAX) {
            throw LimitExceeded.ofLargeReply(header.missingBytes());
        }
        if (!longStrings.containsKey(key)) {
            fetchStrings(key);
        }
        return longStrings.get(key);
    }

    /// Fetches a long string, and the next expected ones.
    private void fetchStrings(Bytes key) {
        makeRoom();
        expected.remove(key);
        KeyRead first = KeyRead.of(key, Integer.MAX_VALUE, List.of());
        if (expected.isEmpty() || pinnedBytes > CACHE_BYTES) {
            addString(
                    first.query(),
                    access.readUncached(first.encoded().slot(), first.encoded().content()));
            return;
        }
        List<KeyRead> reads = new ArrayList<>(List.of(first));
        int bytes = header(key).stringBytes();
        while (!expected.isEmpty() && bytes < Math.min(VALUES_BYTES, leftBytes)) {
            Bytes next = expected.removeFirst();
            reads.add(KeyRead.of(next, Integer.MAX_VALUE, List.of()));
            bytes += next.length() + header(next).stringBytes();
        }
        pinnedBytes += bytes;
        ask(reads, this::addString);
    }

    private void addString(RowQuery.Key query, Bytes reply) {
        BytesReader in = new BytesReader(reply);
        RowReplies.Header header = RowReplies.Header.read(in);
        if (header.isPaged()) {
            pagedKeys.remove(startOfPages(query, header));
            addSpans(in);
        } else {
            longStrings.put(query.key(), header.row());
            cached(reply.length());
        }
    }

    private static Bytes startOfPages(RowQuery.Key query, RowReplies.Header header) {
        return ROWS.field(
                query.slot() / KeySlot.PER_VSHARD, Cell.decode(header.row()).stamp(), Bytes.EMPTY);
    }

    @Override
    public void scan(Bytes from, Bytes to, Engine.Visitor visitor) {
        Bytes whole = pagedKeys.get(from);
        if (whole != null) {
            fetchStrings(whole);
        }
        if (Rows.isElementRow(from)) {
            collectionOf(from).scan(from, to, visitor);
        }
    }

    @Override
    public void scanBack(Bytes from, Bytes to, Engine.Visitor visitor) {
        if (Rows.isElementRow(from)) {
            collectionOf(from).scanBack(from, to, visitor);
        }
    }
}
