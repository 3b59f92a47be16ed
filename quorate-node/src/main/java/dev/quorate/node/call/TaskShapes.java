package dev.quorate.node.call;

import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityFormats;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.StoredType;
import dev.quorate.entity.Tasks;
import dev.quorate.node.json.JsonShapes;
import dev.quorate.node.json.Shape;
import dev.quorate.node.json.ShapeFacts;
import dev.quorate.service.Codec;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The shapes of the tasks that this node has registered. A stored shape has one part, such as
/// `task Charge`, so that its paths read like those of a type. Not thread-safe.
final class TaskShapes {
    private static final int EARLIER_MAX = 8;

    private record Registered(Shape shape, int version, Set<String> allowed) {}

    private final SortedMap<String, Registered> own = new TreeMap<>();

    /// Adds classes of tasks.
    ///
    /// @param senders one of them has the modules of Jackson that a class needs
    /// @throws EntityException if none of them can store a class
    void add(Tasks tasks, Collection<EntityType> senders) {
        SortedMap<String, Registered> added = new TreeMap<>();
        tasks.byName()
                .forEach((name, task) -> {
                    Codec<?> codec = formatOf(task, senders).codec();
                    Shape content = ShapeFacts.with(JsonShapes.of(codec), ShapeFacts.WAITS, "");
                    added.put(
                            name,
                            new Registered(
                                    Shape.of("a task", Map.of("task " + name, content)),
                                    codec.version(),
                                    tasks.allowedChanges()));
                });
        own.putAll(added);
    }

    private static StoredType formatOf(Tasks.Definition task, Collection<EntityType> senders) {
        String what = "the task " + task.name();
        for (EntityType sender : senders) {
            if (!sender.formats().isStandard()) {
                try {
                    return sender.formats().strict(task.type(), what);
                } catch (EntityException _) {
                    // the modules of another type may fit
                }
            }
        }
        return EntityFormats.STANDARD.strict(task.type(), what);
    }

    Set<String> names() {
        return own.keySet();
    }

    /// @param stored null if the cluster has none
    ShapeComparison compare(String name, @Nullable Shape stored, boolean isShared) {
        Registered task = Objects.requireNonNull(own.get(name));
        return new ShapeComparison(
                stored,
                task.shape(),
                new ShapeComparison.Situation(
                        new EntityType.Changes(Set.of(), task.allowed()),
                        task.version(),
                        isShared,
                        earlierIn(stored).contains(digestOf(name))));
    }

    /// The shape to store, which lets this program return after a later one.
    Shape remembered(String name, Shape merged, @Nullable Shape stored) {
        List<String> all = new ArrayList<>(earlierIn(stored));
        if (!all.contains(digestOf(name))) {
            all.add(digestOf(name));
        }
        return ShapeFacts.with(
                merged,
                ShapeFacts.EARLIER,
                String.join(" ", all.subList(Math.max(0, all.size() - EARLIER_MAX), all.size())));
    }

    private String digestOf(String name) {
        return ShapeFacts.hashOf(Objects.requireNonNull(own.get(name)).shape());
    }

    private static List<String> earlierIn(@Nullable Shape stored) {
        String digests = stored == null ? null : ShapeFacts.in(stored, ShapeFacts.EARLIER);
        return digests == null ? List.of() : List.of(digests.split(" "));
    }
}
