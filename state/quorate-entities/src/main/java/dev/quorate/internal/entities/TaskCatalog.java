package dev.quorate.internal.entities;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.Tasks;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.internal.entity.TaskDefinition;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The classes of tasks that a node has registered, and their formats. Thread-safe.
final class TaskCatalog {
    private final Map<Format, StoredType> formats = new ConcurrentHashMap<>();
    private volatile @Nullable Tasks tasks;
    private volatile boolean learnsClasses;

    private record Format(EntityFormats formats, Class<?> type) {}

    /// Adds handlers, in place of those for the same classes.
    synchronized void register(Tasks further) {
        Tasks known = registered();
        for (TaskDefinition added : further.byName().values()) {
            known = known.without(added.type());
        }
        tasks = known.and(further);
    }

    /// @param senders one of them has the modules of Jackson that the class needs
    /// @throws EntityException if none of them can store it
    static void requireStorable(TaskDefinition task, Collection<EntityType> senders) {
        String what = "the task " + task.name();
        for (EntityType sender : senders) {
            try {
                if (!sender.formats().isStandard()) {
                    var _ = sender.formats().strict(task.type(), what);
                    return;
                }
            } catch (EntityException _) {
                // the modules of another type may fit
            }
        }
        var _ = EntityFormats.STANDARD.strict(task.type(), what);
    }

    Tasks registered() {
        return Objects.requireNonNullElse(tasks, Tasks.of());
    }

    boolean isRegistered() {
        return tasks != null;
    }

    /// For a tester: every class can be started, and its tasks do nothing.
    void learnClasses() {
        learnsClasses = true;
        tasks = Tasks.of();
    }

    /// Null if the node has no handler for it.
    @Nullable TaskDefinition find(String name) {
        Tasks known = tasks;
        return known == null ? null : known.byName().get(name);
    }

    /// The definition of a task's class; null while none are registered.
    ///
    /// @throws EntityException if it is not among them
    @Nullable TaskDefinition definitionOf(Object task) {
        Tasks known = tasks;
        if (known == null) {
            return null;
        }
        Class<?> own = EntityFormats.classOf(task);
        TaskDefinition named = known.byName().get(own.getSimpleName());
        if (named != null && named.type().equals(own)) {
            return named;
        }
        for (TaskDefinition one : known.byName().values()) {
            if (one.type().isInstance(task)) {
                return one;
            }
        }
        if (!learnsClasses) {
            throw new EntityException(
                    EntityException.Kind.UNKNOWN_MESSAGE,
                    "this node has no handler for the task %s, only for %s: add it with Tasks.on"
                            .formatted(own.getName(), known.byName().keySet()),
                    // another leader may have it, so no idempotency key keeps this failure
                    new UnknownCommand("the task " + own.getSimpleName() + " is not registered"));
        }
        tasks = known.on(own, (_, _) -> null);
        return find(own.getSimpleName());
    }

    /// The hash of a task's fairness key, which is never 0; 0 for none.
    static long keyHashOf(TaskDefinition definition, Object task) {
        String key = definition.handler().fairnessKey(task);
        long hash = key == null ? 0 : Hash64.of(Bytes.utf8(key));
        return key != null && hash == 0 ? 1 : hash;
    }

    /// @param sender has the modules of Jackson; null if it is not hosted
    StoredType formatOf(@Nullable EntityType sender, Class<?> type) {
        return formats.computeIfAbsent(
                new Format(sender == null ? EntityFormats.STANDARD : sender.formats(), type),
                one -> one.formats().strict(type, "the task " + type.getSimpleName()));
    }

    /// @throws UnknownCommand if this program lacks its class, or cannot read it
    Object decode(@Nullable EntityType sender, OutboxEntry task) {
        TaskDefinition definition = find(task.name());
        if (definition == null) {
            throw new UnknownCommand("this node has no handler for the task " + task.name());
        }
        return formatOf(sender, definition.type())
                .read(
                        task.payload(),
                        "task " + task.name(),
                        registered().allowedChanges(),
                        /* keepsUnknown= */ false)
                .value();
    }
}
