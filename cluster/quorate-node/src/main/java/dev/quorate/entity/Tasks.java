package dev.quorate.entity;

import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.TaskDefinition;
import dev.quorate.message.Write;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The handlers of the tasks that entities start. Every node registers the same ones: see
/// [dev.quorate.node.Quorate#register(Tasks)]. Immutable.
///
/// ```java
/// Tasks.of().on(Charge.class, (task, charge) -> new Charged(bank.charge(task.id(), charge)));
/// ```
public final class Tasks {
    private static final int CONCURRENCY_MAX = 1_000;
    private static final Duration TIMEOUT_MAX = Duration.ofDays(365);

    private final Map<String, TaskDefinition> byName;
    private final Set<String> allowed;
    private final Set<String> retired;

    private record Configured(
            TaskHandler<Object> code,
            RetryPolicy retryPolicy,
            Function<Object, @Nullable String> key)
            implements TaskHandler<Object> {
        @Override
        public @Nullable Write<?> run(Task task, Object input) throws Exception {
            return code.run(task, input);
        }

        @Override
        public @Nullable String fairnessKey(Object input) {
            return key.apply(input);
        }
    }

    private Tasks(Map<String, TaskDefinition> byName, Set<String> allowed, Set<String> retired) {
        this.retired = retired;
        this.allowed = allowed;
        this.byName = Collections.unmodifiableMap(byName);
    }

    /// No handlers yet.
    public static Tasks of() {
        return new Tasks(Map.of(), Set.of(), Set.of());
    }

    /// Handles a class of tasks, or a sealed interface. Its simple name is stored with each task.
    public <T> Tasks on(Class<T> type, TaskHandler<? super T> handler) {
        return on(type, handler.concurrency(), handler);
    }

    /// Handles a class of tasks, with the number that run at once on each node.
    public <T> Tasks on(Class<T> type, int concurrency, TaskHandler<? super T> handler) {
        return on(type, concurrency, handler.timeout(), handler);
    }

    /// Handles a class of tasks, with their concurrency and the time after which an attempt is
    /// interrupted.
    public <T> Tasks on(
            Class<T> type, int concurrency, Duration timeout, TaskHandler<? super T> handler) {
        if (concurrency < 1
                || concurrency > CONCURRENCY_MAX
                || !timeout.isPositive()
                || timeout.compareTo(TIMEOUT_MAX) > 0) {
            throw new IllegalArgumentException(
                    "the task %s needs a concurrency from 1 to %d, and a positive timeout of at most a year"
                            .formatted(type.getSimpleName(), CONCURRENCY_MAX));
        }
        TaskDefinition added =
                new TaskDefinition(
                        type.getSimpleName(),
                        type,
                        concurrency,
                        timeout,
                        new Configured(
                                (task, input) -> handler.run(task, type.cast(input)),
                                Objects.requireNonNull(
                                        handler.retryPolicy(), "a handler needs a retry policy"),
                                input -> handler.fairnessKey(type.cast(input))));
        return and(
                new Tasks(Map.of(EntityType.requireName(added.name()), added), Set.of(), Set.of()));
    }

    /// Sets when the tasks of a class run again after a failure, and how often. It follows the
    /// class's handler.
    public Tasks withRetry(Class<?> type, RetryPolicy policy) {
        Objects.requireNonNull(policy, "policy");
        return configure(type, old -> new Configured(old, policy, old::fairnessKey));
    }

    /// Lets the tasks of a class take turns by a key, such as the tenant, and not by their entity.
    /// It follows the class's handler.
    ///
    /// @param key see [TaskHandler#fairnessKey]
    public <T> Tasks withFairness(Class<T> type, Function<? super T, @Nullable String> key) {
        Objects.requireNonNull(key, "key");
        return configure(
                type,
                old ->
                        new Configured(
                                old, old.retryPolicy(), input -> key.apply(type.cast(input))));
    }

    /// Keeps the stored name of a task whose class was renamed. It follows the class's handler.
    public Tasks alias(Class<?> type, String formerName) {
        TaskDefinition old = definitionOf(type);
        TaskDefinition renamed =
                new TaskDefinition(
                        EntityType.requireName(formerName),
                        type,
                        old.concurrency(),
                        old.timeout(),
                        old.handler());
        return without(type).and(new Tasks(Map.of(formerName, renamed), Set.of(), Set.of()));
    }

    /// States that a class of tasks of an earlier program was removed on purpose.
    public Tasks retire(String name) {
        return and(new Tasks(Map.of(), Set.of(), Set.of(name)));
    }

    /// These handlers, except that of a class.
    public Tasks without(Class<?> type) {
        Map<String, TaskDefinition> all = new TreeMap<>(byName);
        all.values().removeIf(one -> one.type().equals(type));
        return new Tasks(all, allowed, retired);
    }

    private TaskDefinition definitionOf(Class<?> type) {
        return byName.values().stream()
                .filter(one -> one.type().equals(type))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException(
                                "the task %s has no handler yet: call on(%1$s.class, handler) first"
                                        .formatted(type.getSimpleName())));
    }

    private Tasks configure(Class<?> type, UnaryOperator<TaskHandler<Object>> change) {
        TaskDefinition old = definitionOf(type);
        Map<String, TaskDefinition> all = new TreeMap<>(byName);
        all.put(
                old.name(),
                new TaskDefinition(
                        old.name(),
                        type,
                        old.concurrency(),
                        old.timeout(),
                        change.apply(old.handler())));
        return new Tasks(all, allowed, retired);
    }

    /// These handlers and further ones.
    public Tasks and(Tasks further) {
        Map<String, TaskDefinition> all = new TreeMap<>(byName);
        further.byName.forEach((name, added) -> {
            if (all.put(name, added) != null) {
                throw new IllegalArgumentException(
                        "two classes of tasks have the name " + name + ": rename one");
            }
        });
        return new Tasks(all, union(allowed, further.allowed), union(retired, further.retired));
    }

    private static Set<String> union(Set<String> some, Set<String> others) {
        return Stream.concat(some.stream(), others.stream())
                .collect(Collectors.toUnmodifiableSet());
    }

    /// Accepts that this program reads one path of the waiting tasks differently than its
    /// predecessor.
    ///
    /// @param path as in the refusal, such as `task Charge.price`
    public Tasks allowChange(String path) {
        return and(new Tasks(Map.of(), Set.of(EntityType.withoutNumber(path)), Set.of()));
    }

    /// The names of [#retire].
    public Set<String> retired() {
        return retired;
    }

    /// The paths of [#allowChange].
    public Set<String> allowedChanges() {
        return allowed;
    }

    /// The classes by name.
    public Map<String, TaskDefinition> byName() {
        return byName;
    }
}
