package dev.quorate.internal.kv.rdb;

import dev.quorate.internal.kv.rdb.RdbValue.Consumer;
import dev.quorate.internal.kv.rdb.RdbValue.Entries;
import dev.quorate.internal.kv.rdb.RdbValue.Entry;
import dev.quorate.internal.kv.rdb.RdbValue.EntryId;
import dev.quorate.internal.kv.rdb.RdbValue.Group;
import dev.quorate.internal.kv.rdb.RdbValue.Pending;
import dev.quorate.types.Bytes;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.BufferOverflowException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.stream.IntStream;

/// A second decoder, which compares the name, expiry and elements of a key with its bytes (ADR
/// 0063). It must share no decoding and no constants with [RdbReader] and [RdbWriter]: a fault in
/// shared code would confirm itself. It holds one string of the file at a time.
public final class RdbVerifier {
    private final CountedInput source;
    private final VerifierInput in;
    private final boolean isValkey;

    /// The elements of the present value that were not yet found in the bytes.
    private Iterator<?> expected = Collections.emptyIterator();

    /// Counts the bytes that were read.
    private static final class CountedInput extends InputStream {
        private final InputStream bytes;
        private long position;
        private long end = Long.MAX_VALUE;

        CountedInput(InputStream bytes) {
            this.bytes = bytes;
        }

        @Override
        public int read() throws IOException {
            int next = position < end ? bytes.read() : -1;
            position += next < 0 ? 0 : 1;
            return next;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int count =
                    position < end
                            ? bytes.read(target, offset, (int) Math.min(length, end - position))
                            : -1;
            position += Math.max(0, count);
            return count;
        }
    }

    private interface Check {
        void run() throws IOException;
    }

    /// @param file from its first byte on, in another stream than that of the reader
    public RdbVerifier(InputStream file) throws IOException {
        source = new CountedInput(new BufferedInputStream(file));
        in = new VerifierInput(source);
        isValkey = in.code() == 'V';
    }

    private RdbVerifier(byte[] payload, int version) {
        source = new CountedInput(new ByteArrayInputStream(payload));
        source.end = payload.length;
        in = new VerifierInput(source);
        isValkey = version >= 80;
    }

    static RdbException disagreement() {
        return RdbException.damaged("two decoders read it differently");
    }

    /// Whether the content of a payload is this value.
    static boolean confirms(byte[] content, int version, RdbValue value) throws IOException {
        RdbVerifier verifier = new RdbVerifier(content, version);
        return value instanceof RdbValue.Unsupported
                || verifier.passes(() -> verifier.value(verifier.type(RdbKey.NEVER), value));
    }

    /// Returns the key that `reader` has just returned. Its value is [RdbValue.Unsupported] if the
    /// bytes from which it was read have another meaning.
    public RdbKey verified(RdbKey key, RdbReader reader) throws IOException {
        if (key.value() instanceof RdbValue.Unsupported) {
            return key;
        }
        source.end = reader.keyEnd();
        source.skipNBytes(reader.keyStart() - source.position);
        boolean isEqual =
                passes(() -> {
                    int type = type(key.expiryMillis());
                    same(key.name(), in.string());
                    value(type, key.value());
                });
        return isEqual
                ? key
                : new RdbKey(
                        key.database(),
                        key.name(),
                        key.expiryMillis(),
                        RdbValue.Unsupported.of(disagreement()));
    }

    private boolean passes(Check check) throws IOException {
        try {
            check.run();
            return source.position == source.end;
        } catch (EOFException
                | IllegalArgumentException
                | IndexOutOfBoundsException
                | ArithmeticException
                | NoSuchElementException
                | BufferUnderflowException
                | BufferOverflowException _) {
            return false;
        }
    }

    private static void same(Object expected, Object found) {
        VerifierPacks.require(expected.equals(found));
    }

    private void element(Object found) {
        same(expected.next(), found);
    }

    private void repeat(Check each) throws IOException {
        for (long left = in.number(); left > 0; left--) {
            each.run();
        }
    }

    /// Checks the attributes in front of a key, and returns its type.
    private int type(long expiryMillis) throws IOException {
        long found = RdbKey.NEVER;
        while (true) {
            int code = in.code();
            switch (code) {
                case 0xfd -> found = 1000 * (in.littleEndian(4) & 0xffff_ffffL);
                case 0xfc -> found = Math.max(0, in.littleEndian(8));
                case 0xf9 -> in.code(); // frequency
                case 0xf8 -> in.number(); // idle time
                case 0xf3 -> repeat(this::skipMetadata);
                default -> {
                    same(expiryMillis, found);
                    return code;
                }
            }
        }
    }

    private void skipMetadata() throws IOException {
        in.bytes(4);
        for (int kind = in.code(); kind != 0; kind = in.code()) {
            switch (kind) {
                case 1, 2 -> in.number();
                case 3 -> in.bytes(Float.BYTES);
                case 4 -> in.bytes(Double.BYTES);
                default -> in.string();
            }
        }
    }

    private void value(int type, RdbValue value) throws IOException {
        switch (value) {
            case RdbValue.Text text -> {
                same(0, type);
                expected = List.of(text.content()).iterator();
                element(in.string());
            }
            case RdbValue.Items list -> {
                expected = list.items().iterator();
                list(type);
            }
            case RdbValue.Members set -> {
                expected = set.members().iterator();
                set(type);
            }
            case RdbValue.Fields hash -> {
                expected = hash.fields().iterator();
                hash(type);
            }
            case RdbValue.Scores sorted -> {
                expected = sorted.members().iterator();
                sortedSet(type);
            }
            case Entries stream -> {
                expected = stream.entries().iterator();
                stream(type, stream);
            }
            case RdbValue.Unsupported _ -> throw otherType();
        }
        VerifierPacks.require(!expected.hasNext());
    }

    private static IllegalArgumentException otherType() {
        return new IllegalArgumentException("another type");
    }

    private List<Bytes> listpack() throws IOException {
        return VerifierPacks.listpack(in.string());
    }

    private List<Bytes> ziplist() throws IOException {
        return VerifierPacks.ziplist(in.string());
    }

    private void list(int type) throws IOException {
        switch (type) {
            case 1 -> repeat(() -> element(in.string()));
            case 10 -> ziplist().forEach(this::element);
            case 14 -> repeat(() -> ziplist().forEach(this::element));
            case 18 ->
                    repeat(() ->
                            (in.number() == 1 ? List.of(in.string()) : listpack())
                                    .forEach(this::element));
            default -> throw otherType();
        }
    }

    private void set(int type) throws IOException {
        switch (type) {
            case 2 -> repeat(() -> element(in.string()));
            case 11 -> VerifierPacks.intset(in.string()).forEach(this::element);
            case 20 -> listpack().forEach(this::element);
            default -> throw otherType();
        }
    }

    private void hash(int type) throws IOException {
        if (type >= 24) {
            in.bytes(Long.BYTES); // the earliest expiry
        }
        switch (type) {
            case 4 -> repeat(() -> element(new RdbValue.Field(in.string(), in.string())));
            case 9 -> fields(VerifierPacks.zipmap(in.string()), 2);
            case 13 -> fields(ziplist(), 2);
            case 16 -> fields(listpack(), 2);
            case 22, 24 ->
                    repeat(() -> {
                        VerifierPacks.require(isValkey || in.number() == 0);
                        element(new RdbValue.Field(in.string(), in.string()));
                        VerifierPacks.require(!isValkey || in.littleEndian(8) == -1);
                    });
            case 23, 25 -> fields(listpack(), 3);
            default -> throw otherType();
        }
    }

    /// @param width 3 if each field has an expiry, which must be 0
    private void fields(List<Bytes> parts, int width) {
        for (int i = 0; i < parts.size(); i += width) {
            element(new RdbValue.Field(parts.get(i), parts.get(i + 1)));
            VerifierPacks.require(width == 2 || integer(parts.get(i + 2)) == 0);
        }
    }

    private void sortedSet(int type) throws IOException {
        switch (type) {
            case 3 -> repeat(() -> element(new RdbValue.Scored(in.string(), textScore())));
            case 5 ->
                    repeat(() ->
                            element(
                                    new RdbValue.Scored(
                                            in.string(),
                                            Double.longBitsToDouble(in.littleEndian(8)))));
            case 12, 17 -> {
                Iterator<Bytes> parts = (type == 12 ? ziplist() : listpack()).iterator();
                while (parts.hasNext()) {
                    element(new RdbValue.Scored(parts.next(), real(parts.next())));
                }
            }
            default -> throw otherType();
        }
    }

    private double textScore() throws IOException {
        int length = in.code();
        return switch (length) {
            case 254 -> Double.POSITIVE_INFINITY;
            case 255 -> Double.NEGATIVE_INFINITY;
            default -> real(Bytes.wrap(in.bytes(length)));
        };
    }

    private static double real(Bytes text) {
        return Double.parseDouble(text.toUtf8().replace("inf", "Infinity"));
    }

    private static long integer(Bytes text) {
        return Long.parseLong(text.toUtf8());
    }

    private void stream(int type, Entries stream) throws IOException {
        VerifierPacks.require(List.of(15, 19, 21, 26, 27).contains(type));
        repeat(() -> node(in.string().asBuffer(), listpack()));
        same((long) stream.entries().size(), in.number());
        same(stream.last(), id());
        if (type >= 19) {
            id();
            same(stream.maxDeleted(), id());
            same(stream.addedCount(), in.number());
        }
        same((long) stream.groups().size(), in.number());
        for (Group group : stream.groups()) {
            group(type, group);
        }
        if (type >= 26) {
            // idempotent producers, which are not copied
            source.skipNBytes(source.end - source.position);
        }
    }

    /// Finds the entries from the end, by the number of elements that follows each.
    private void node(ByteBuffer firstId, List<Bytes> parts) {
        int names = Math.toIntExact(integer(parts.get(2)));
        List<Entry> entries = new ArrayList<>();
        int last = parts.size() - 1;
        while (last > 3 + names) {
            List<Bytes> entry =
                    parts.subList(last - Math.toIntExact(integer(parts.get(last))), last);
            last -= entry.size() + 1;
            long flags = integer(entry.getFirst());
            List<Bytes> content =
                    (flags & 2) == 0
                            ? entry.subList(4, entry.size())
                            : IntStream.range(0, 2 * names)
                                    .mapToObj(i -> (i % 2 == 0 ? parts : entry).get(3 + i / 2))
                                    .toList();
            if ((flags & 1) == 0) {
                entries.add(
                        new Entry(
                                new EntryId(
                                        firstId.getLong(0) + integer(entry.get(1)),
                                        firstId.getLong(8) + integer(entry.get(2))),
                                content));
            }
        }
        entries.reversed().forEach(this::element);
    }

    private void group(int type, Group group) throws IOException {
        same(group.name(), in.string());
        same(group.delivered(), id());
        if (type >= 19) {
            same(group.readCount(), in.number());
        }
        Set<Pending> all = new HashSet<>();
        repeat(() -> all.add(new Pending(rawId(), in.littleEndian(8), in.number())));
        same((long) group.consumers().size(), in.number());
        for (Consumer consumer : group.consumers()) {
            same(consumer.name(), in.string());
            same(consumer.seenMillis(), in.littleEndian(8));
            in.bytes(type >= 21 ? Long.BYTES : 0); // time of its last success
            Set<EntryId> own = new HashSet<>();
            repeat(() -> own.add(rawId()));
            same(consumer.pending().size(), own.size());
            consumer.pending()
                    .forEach(one ->
                            VerifierPacks.require(own.contains(one.id()) && all.remove(one)));
        }
        VerifierPacks.require(all.isEmpty() && (type < 27 || in.number() == 0));
    }

    private EntryId id() throws IOException {
        return new EntryId(in.number(), in.number());
    }

    private EntryId rawId() throws IOException {
        return new EntryId(in.bigEndian(), in.bigEndian());
    }
}
