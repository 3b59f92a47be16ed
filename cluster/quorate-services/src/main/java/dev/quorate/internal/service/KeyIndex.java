package dev.quorate.internal.service;

import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The keys of a [dev.quorate.service.MovableState] by vShard. The state can only list all its
/// keys, so one pass over them serves all moves that run at about the same time.
final class KeyIndex {
    private final Supplier<Collection<String>> all;

    /// The state's own set, if `all` returns the same one each time, so that asking it is cheap.
    private final @Nullable Set<String> live;

    // by vShard: the keys at the time of the pass, and those that may have come or gone since
    private final List<List<String>> listed = new ArrayList<>();
    private final Map<VShardId, Set<String>> touched = new TreeMap<>();
    private int touchedCount;
    private int listedCount;
    private boolean isAnyTouched;

    KeyIndex(Supplier<Collection<String>> all) {
        this.all = all;
        Collection<String> keys = all.get();
        live = keys instanceof Set<String> set && isSame(set, all.get()) ? set : null;
        list(keys);
    }

    @SuppressWarnings("ReferenceEquality") // an equal copy would not follow the state
    private static boolean isSame(Object one, Object other) {
        return one == other;
    }

    private void list(Collection<String> keys) {
        listed.clear();
        for (int v = 0; v < VShardId.COUNT; v++) {
            listed.add(new ArrayList<>());
        }
        for (String key : keys) {
            listed.get(ServiceShards.of(key).value()).add(key);
        }
        listedCount = keys.size();
        touched.clear();
        touchedCount = 0;
        isAnyTouched = false;
    }

    /// The number of keys except this one, if that is cheap to find; otherwise 0. It shows a
    /// command that creates other keys than its own.
    int countOthers(String key) {
        return live == null ? 0 : live.size() - (live.contains(key) ? 1 : 0);
    }

    /// A key may have been created or removed.
    void touch(String key) {
        touchedCount +=
                touched.computeIfAbsent(ServiceShards.of(key), _ -> new HashSet<>()).add(key)
                        ? 1
                        : 0;
    }

    /// Any key may have been removed.
    void touchAny() {
        isAnyTouched = true;
    }

    /// All keys of a vShard were removed.
    void clear(VShardId vshard) {
        listedCount -= listed.set(vshard.value(), new ArrayList<>()).size();
        Set<String> gone = touched.remove(vshard);
        touchedCount -= gone == null ? 0 : gone.size();
    }

    /// Whether a new index would need much less memory.
    boolean isBloated() {
        return touchedCount > Math.max(1 << 16, listedCount);
    }

    /// The keys of a vShard, in the same order on all replicas.
    SortedSet<String> keys(VShardId vshard) {
        if (isAnyTouched || touched.containsKey(vshard)) {
            Collection<String> now = all.get();
            if (now instanceof Set && now.size() <= listedCount + touchedCount) {
                SortedSet<String> keys = new TreeSet<>(listed.get(vshard.value()));
                keys.addAll(touched.getOrDefault(vshard, Set.of()));
                keys.removeIf(key -> !now.contains(key));
                return keys;
            }
            list(now);
        }
        return new TreeSet<>(listed.get(vshard.value()));
    }

    /// Whether [#existing] is cheap.
    boolean isLive() {
        return live != null;
    }

    /// A set that has, of the keys of this vShard, those that exist now.
    Collection<String> existing(VShardId vshard) {
        return live == null ? keys(vshard) : all.get();
    }
}
