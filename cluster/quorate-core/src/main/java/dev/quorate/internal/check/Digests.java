package dev.quorate.internal.check;

import dev.quorate.check.Aspect;
import dev.quorate.types.VShardId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Digests by aspect and vShard. Each is a sum of hashes, so their order does not matter.
public record Digests(SortedMap<Subject, Long> sums) {
    /// In place of a vShard, for what belongs to the group as a whole.
    public static final int NO_VSHARD = -1;

    public Digests {
        sums = Collections.unmodifiableSortedMap(new TreeMap<>(sums));
    }

    /// What one digest covers.
    ///
    /// @param vshard its number, or [#NO_VSHARD]
    public record Subject(Aspect aspect, int vshard) implements Comparable<Subject> {
        @Override
        public int compareTo(Subject other) {
            return aspect == other.aspect
                    ? Integer.compare(vshard, other.vshard)
                    : aspect.compareTo(other.aspect);
        }
    }

    /// Collects hashes.
    public static final class Sum {
        private final Map<Subject, long[]> sums = new HashMap<>();

        // consecutive hashes for one subject, which are not in the map yet
        private @Nullable Aspect lastAspect;
        private int lastVShard;
        private long lastSum;

        /// Creates an empty sum.
        public Sum() {}

        /// Adds a hash; under [#NO_VSHARD] if the number is not that of a vShard.
        public void add(Aspect aspect, int vshard, long hash) {
            boolean exists = vshard >= 0 && vshard < VShardId.COUNT;
            int number = exists ? vshard : NO_VSHARD;
            if (aspect != lastAspect || number != lastVShard) {
                mergeLast();
                lastAspect = aspect;
                lastVShard = number;
            }
            lastSum += hash;
        }

        private void mergeLast() {
            if (lastAspect != null) {
                sums.computeIfAbsent(new Subject(lastAspect, lastVShard), _ -> new long[1])[0] +=
                        lastSum;
            }
            lastSum = 0;
        }

        /// The digests so far.
        public Digests digests() {
            mergeLast();
            SortedMap<Subject, Long> sorted = new TreeMap<>();
            sums.forEach((subject, sum) -> sorted.put(subject, sum[0]));
            return new Digests(sorted);
        }
    }
}
