package dev.quorate.internal.node.call;

import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.VShardId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;

/// How far a backfill is (rule V7). Immutable.
///
/// @param next the first vShard that it has not been through
/// @param failing the number of entities that have failed, in the vShards before that
/// @param failure the latest one's key and cause; empty while none fails
public record BackfillProgress(
        State state, int next, SortedMap<Integer, Integer> failing, String failure) {
    /// The ordinals are stored.
    public enum State {
        RUNNING,
        ENDED,
        /// It had ended in the source of a restore. A program that has it runs it again, since an
        /// archive may record the end a moment before the last writes.
        RESTORED,
        /// A program that requires it has run.
        FINAL
    }

    /// At the beginning if it is running, and otherwise at the end.
    public static BackfillProgress of(State state) {
        return new BackfillProgress(
                state, state == State.RUNNING ? 0 : VShardId.COUNT, new TreeMap<>(), "");
    }

    /// The vShards of the next round: those that follow, and at the end those that have failed.
    ///
    /// @param after failed ones up to this one come last, so that all get their turn
    public List<Integer> due(int max, int after) {
        return next < VShardId.COUNT
                ? IntStream.range(next, Math.min(next + max, VShardId.COUNT)).boxed().toList()
                : failing.keySet().stream()
                        .sorted(Comparator.comparing(one -> one <= after))
                        .limit(max)
                        .toList();
    }

    /// The progress after a round.
    ///
    /// @param failed the number of failures by vShard
    /// @param latest empty if there was none
    public BackfillProgress after(
            List<Integer> vshards, Map<Integer, Integer> failed, String latest) {
        SortedMap<Integer, Integer> left = new TreeMap<>(failing);
        left.keySet().removeAll(Set.copyOf(vshards));
        left.putAll(failed);
        int reached = Math.max(next, Collections.max(vshards) + 1);
        return new BackfillProgress(
                reached == VShardId.COUNT && left.isEmpty() ? State.ENDED : State.RUNNING,
                reached,
                left,
                left.isEmpty() ? "" : latest.isEmpty() ? failure : latest);
    }

    /// How much of the type it has been through.
    public int percent() {
        return 100 * next / VShardId.COUNT;
    }

    /// The number of entities on which it fails.
    public long failed() {
        return failing.values().stream().mapToLong(Integer::longValue).sum();
    }

    String label() {
        return switch (state) {
            case RUNNING -> failing.isEmpty() ? "running" : "failing";
            case ENDED, RESTORED -> "ended";
            case FINAL -> "required";
        };
    }

    void write(BytesWriter out) {
        out.choice(List.of(State.values()), state).i32(next).i32(failing.size());
        failing.forEach((vshard, count) -> out.i32(vshard).i32(count));
        out.text(failure);
    }

    static BackfillProgress read(BytesReader in) {
        State state = in.choice(List.of(State.values()));
        int next = in.i32();
        SortedMap<Integer, Integer> failing = new TreeMap<>();
        for (int left = in.count(2 * Integer.BYTES); left > 0; left--) {
            failing.put(in.i32(), in.i32());
        }
        return new BackfillProgress(state, next, failing, in.text());
    }
}
