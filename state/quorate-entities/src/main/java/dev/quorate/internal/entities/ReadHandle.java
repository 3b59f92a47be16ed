package dev.quorate.internal.entities;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityException.Kind;
import dev.quorate.entity.EntityView;
import dev.quorate.entity.Range;
import dev.quorate.entity.Sorted;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.LogTime;
import dev.quorate.internal.json.ReadBack;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.rows.engine.Engine;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityHead.Part;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// One call's access to the rows of its entity. It keeps only bytes, so calls share no object (rule
/// K3).
sealed class ReadHandle implements EntityView<Object> permits WriteHandle {
    final EntityType type;
    final CallGuard guard;
    final long micros;
    final SortedMap<String, Part> parts = new TreeMap<>();
    final EntityName name;
    private final RowSource stored;
    private final Rows rows;
    @Nullable Bytes value;
    long timerMicros;

    /// The context of the trace in which its handler runs; empty for none.
    String trace = "";

    /// How long its call has waited, for the slow log.
    long waitedNanos = CallObserver.UNKNOWN;

    /// Whether one query reads it among all of its type, so that it needs no observation.
    boolean isScanned;

    /// Those of the call's transaction; null outside of one.
    @Nullable PartialReplies replies;

    /// Within a transaction, an unknown field of each class that was read with one.
    Map<Class<?>, String> partial = Map.of();

    /// @throws UnknownCommand if a newer program has written the entity (rule K4)
    ReadHandle(
            EntityType type,
            EntityName name,
            EntityHead head,
            RowSource stored,
            Rows rows,
            long micros) {
        if (head.version() > type.version()) {
            throw new UnknownCommand(
                    "a key needs version %d of %s, and this node has version %d: run the newer program"
                            .formatted(head.version(), type, type.version()));
        }
        this.type = type;
        this.name = name;
        this.stored = stored;
        this.rows = rows;
        this.micros = micros;
        guard = new CallGuard(type);
        head.parts().forEach(part -> parts.put(part.name(), part));
        value = head.value();
        timerMicros = head.timerMicros();
    }

    @Override
    public final String key() {
        return guard.use(() -> name.name().toUtf8());
    }

    @Override
    public final Instant time() {
        return guard.use(() -> LogTime.instant(micros));
    }

    @Override
    public final boolean exists() {
        return guard.use(() -> value != null || !parts.isEmpty() || timerMicros != Cell.NEVER);
    }

    @Override
    public final Object get() {
        return guard.use(() -> {
            Bytes own = value;
            guard.read(own == null ? 0 : own.length());
            return guard.load(() ->
                    own == null ? type.initial().get() : this.<Object>decode("", Bytes.EMPTY, own));
        });
    }

    @Override
    public final <K, V> Optional<V> get(Sorted<K, V> collection, K key) {
        return guard.use(() -> {
            EntityType.Elements formats = formatsOf(collection);
            Bytes encodedKey = formats.keys().encode(key);
            Bytes found = element(parts.get(collection.name()), encodedKey);
            return found == null
                    ? Optional.empty()
                    : Optional.of(
                            guard.load(() -> this.<V>decode(collection.name(), encodedKey, found)));
        });
    }

    @Override
    public final long size(Sorted<?, ?> collection) {
        return guard.use(() -> {
            Part part = parts.get(formatsOf(collection).declared().name());
            return part == null ? 0L : part.size();
        });
    }

    @Override
    public final <K, V> Range<K, V> range(Sorted<K, V> collection) {
        return guard.use(() -> RowRange.all(this, formatsOf(collection)));
    }

    @Override
    public final Optional<Instant> timer() {
        return guard.use(() ->
                timerMicros == Cell.NEVER
                        ? Optional.empty()
                        : Optional.of(LogTime.instant(timerMicros)));
    }

    final EntityType.Elements formatsOf(Sorted<?, ?> collection) {
        EntityType.Elements formats = type.collections().get(collection.name());
        if (formats == null || !formats.declared().equals(collection)) {
            throw new EntityException(
                    Kind.UNKNOWN_COLLECTION,
                    type
                            + " has no collection "
                            + collection.name()
                            + " with these types: declare it with Entity.with");
        }
        return formats;
    }

    /// Decodes the value, or an element (rule V2).
    ///
    /// @param collection empty for the value
    @SuppressWarnings("TypeParameterUnusedInFormals") // the signatures of Entity ensure the types
    <T> T decode(String collection, Bytes key, Bytes stored) {
        return read(collection, stored).value();
    }

    final ReadBack.Result read(String collection, Bytes stored) {
        ReadBack.Result read = type.read(collection, stored);
        if (replies != null && read.hasUnknownFields()) {
            partial = new HashMap<>(partial);
            read.forEachUnknown(partial::putIfAbsent);
        }
        return read;
    }

    final int vshard() {
        return name.slot() / KeySlot.PER_VSHARD;
    }

    final Bytes row(Part part, Bytes key) {
        return rows.field(vshard(), part.stamp(), key);
    }

    /// The encoded value of an element; null if there is none.
    final @Nullable Bytes element(@Nullable Part part, Bytes key) {
        Bytes found =
                part == null
                        ? null
                        : guard.<@Nullable Bytes>access(() -> stored.get(row(part, key)));
        guard.read(found == null ? 0 : found.length());
        return found;
    }

    /// The encoded keys and values of a range.
    final List<Map.Entry<Bytes, Bytes>> scan(RowRange<?, ?> range) {
        guard.read(0);
        Part part = parts.get(range.formats().declared().name());
        if (part == null || range.count() == 0) {
            return List.of();
        }
        Bytes upper = range.upper();
        Bytes from = row(part, range.lower());
        Bytes to =
                upper == null
                        ? rows.field(vshard(), part.stamp() + 1, Bytes.EMPTY)
                        : row(part, upper);
        List<Map.Entry<Bytes, Bytes>> found = new ArrayList<>();
        Engine.Visitor visitor =
                (row, element) -> {
                    Bytes key = Rows.nameOfField(row);
                    guard.read((long) key.length() + element.length());
                    found.add(Map.entry(key, element));
                    return found.size() < Math.min(range.count(), part.size());
                };
        return guard.access(() -> {
            if (range.isDescending()) {
                stored.scanBack(from, to, visitor);
            } else {
                stored.scan(from, to, visitor);
            }
            return found;
        });
    }
}
