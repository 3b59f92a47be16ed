package dev.quorate.internal.entities;

import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.json.KeptFields;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.service.Codec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The classes whose objects one transaction has got in replies, and thus without their unknown
/// fields (rule V3). A later message may not store such an object in another place.
final class PartialReplies {
    private record Source(String field, Set<EntityName> entities) {}

    private final Map<Class<?>, Source> sources = new HashMap<>();

    /// Notes a call that has returned, and rejects a write whose message may lack a field.
    void note(
            ReadHandle handle, EntityType.Handler handler, Object message, @Nullable Object reply) {
        if (handle instanceof WriteHandle write && !sources.isEmpty()) {
            for (Class<?> type : classesIn(handler.messages().codec(), message)) {
                Source source = sources.get(type);
                KeptFields kept = write.outgoing.kept;
                if (source != null
                        && !(source.entities().equals(Set.of(handle.name))
                                && kept != null
                                && kept.hasReplaced(type))) {
                    write.outgoing.reject(KeptFields.whyLost(type, source.field()));
                }
            }
        }
        if (!handle.partial.isEmpty()) {
            for (Class<?> type : classesIn(handler.replies().codec(), reply)) {
                String field = handle.partial.get(type);
                if (field != null) {
                    sources.computeIfAbsent(type, _ -> new Source(field, new HashSet<>()))
                            .entities()
                            .add(handle.name);
                }
            }
        }
    }

    private static List<Class<?>> classesIn(Codec<?> codec, @Nullable Object content) {
        return KeptFields.ownersIn(codec, content).stream()
                .<Class<?>>map(Object::getClass)
                .toList();
    }
}
