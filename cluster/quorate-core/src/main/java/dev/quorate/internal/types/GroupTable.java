package dev.quorate.internal.types;

import dev.quorate.types.GroupId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Values by group, for paths on which each request looks one up: an array needs one memory access,
/// a hash map three. Not thread-safe.
public final class GroupTable<T> {

    /// Ids are issued in order, so only a cluster with very many splits has larger ones.
    private static final int DIRECT_MAX = 1 << 16;

    private final List<@Nullable T> direct = new ArrayList<>();
    private final Map<GroupId, T> others = new HashMap<>();

    /// Creates an empty table.
    public GroupTable() {}

    /// Null if there is none.
    public @Nullable T get(GroupId group) {
        long id = group.value();
        if (!isDirect(id)) {
            return others.get(group);
        }
        return id < direct.size() ? direct.get((int) id) : null;
    }

    /// Sets a value, or removes it for null.
    public void set(GroupId group, @Nullable T value) {
        long id = group.value();
        if (isDirect(id)) {
            while (direct.size() <= id) {
                direct.add(null);
            }
            direct.set((int) id, value);
        } else if (value == null) {
            others.remove(group);
        } else {
            others.put(group, value);
        }
    }

    public T computeIfAbsent(GroupId group, Function<GroupId, T> create) {
        T value = get(group);
        if (value == null) {
            value = create.apply(group);
            set(group, value);
        }
        return value;
    }

    /// Visits all values.
    public void forEach(Consumer<T> visitor) {
        for (T value : direct) {
            if (value != null) {
                visitor.accept(value);
            }
        }
        others.values().forEach(visitor);
    }

    private static boolean isDirect(long id) {
        return id >= 0 && id < DIRECT_MAX;
    }
}
