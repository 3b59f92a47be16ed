package dev.quorate.check;

import dev.quorate.internal.check.Digests;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// vShards in which the replicas of a group differ in the same way. It does not say which side is
/// right: that may be the minority.
///
/// @param vshards ascending numbers; [Digests#NO_VSHARD] for state of the group as a whole
/// @param sides the nodes, grouped so that those with equal digests are together
public record Mismatch(Aspect aspect, List<Integer> vshards, List<List<NodeId>> sides) {
    private static final int NAMED_MAX = 8;

    /// Compares the digests of replicas.
    public static List<Mismatch> between(SortedMap<NodeId, Digests> replicas) {
        Set<Digests.Subject> subjects = new TreeSet<>();
        replicas.values().forEach(digests -> subjects.addAll(digests.sums().keySet()));
        List<Mismatch> found = new ArrayList<>();
        for (Digests.Subject subject : subjects) {
            Map<Long, List<NodeId>> sides = new LinkedHashMap<>();
            replicas.forEach((node, digests) ->
                    sides.computeIfAbsent(
                                    digests.sums().getOrDefault(subject, 0L),
                                    _ -> new ArrayList<>())
                            .add(node));
            if (sides.size() > 1) {
                found.add(
                        new Mismatch(
                                subject.aspect(),
                                List.of(subject.vshard()),
                                List.copyOf(sides.values())));
            }
        }
        return union(found, List.of());
    }

    /// Both lists as one. Each aspect of a vShard is named once, with its sides in the first list.
    public static List<Mismatch> union(List<Mismatch> first, List<Mismatch> second) {
        record Split(Aspect aspect, List<List<NodeId>> sides) {}
        Map<Digests.Subject, Split> splits = new TreeMap<>();
        for (Mismatch one : Stream.concat(first.stream(), second.stream()).toList()) {
            for (int vshard : one.vshards) {
                splits.putIfAbsent(
                        new Digests.Subject(one.aspect, vshard), new Split(one.aspect, one.sides));
            }
        }
        Map<Split, List<Integer>> grouped = new LinkedHashMap<>();
        splits.forEach((subject, split) ->
                grouped.computeIfAbsent(split, _ -> new ArrayList<>()).add(subject.vshard()));
        List<Mismatch> all = new ArrayList<>();
        grouped.forEach((split, vshards) ->
                all.add(new Mismatch(split.aspect(), List.copyOf(vshards), split.sides())));
        return List.copyOf(all);
    }

    /// The sides as text, such as `n1 n3 | n2`.
    public String describeSides() {
        return sides.stream()
                .map(side -> side.stream().map(NodeId::toString).collect(Collectors.joining(" ")))
                .collect(Collectors.joining(" | "));
    }

    /// For messages, such as `data of vShard 7 (n1 n3 | n2)`.
    public String describe() {
        List<String> numbers =
                vshards.stream()
                        .filter(one -> one != Digests.NO_VSHARD)
                        .map(String::valueOf)
                        .toList();
        List<String> places = new ArrayList<>();
        if (numbers.size() < vshards.size()) {
            places.add("the group as a whole");
        }
        if (!numbers.isEmpty()) {
            List<String> named = numbers.subList(0, Math.min(NAMED_MAX, numbers.size()));
            places.add((numbers.size() == 1 ? "vShard " : "vShards ") + String.join(", ", named));
        }
        if (numbers.size() > NAMED_MAX) {
            places.add((numbers.size() - NAMED_MAX) + " more");
        }
        return "%s of %s (%s)"
                .formatted(aspect.label(), String.join(" and ", places), describeSides());
    }

    /// The message for all mismatches of a group.
    public static String message(GroupId group, List<Mismatch> all) {
        return "replicas of %s differ: %s"
                .formatted(
                        group,
                        all.stream().map(Mismatch::describe).collect(Collectors.joining("; ")));
    }
}
