package dev.quorate.node.call;

import dev.quorate.node.json.Shape;
import dev.quorate.node.json.ShapeFacts;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Compares the [ShapeFacts] of one part with the stored ones. Pure.
///
/// @param stored lacks all facts if 0.3.0 has written it
record FactComparison(Shape stored, Shape own) {
    static final String MERGES = "so stored elements of a set or keys of a map could merge";

    /// Receives a difference.
    interface Report {
        void differ(String what, String remedy);
    }

    /// Whether the stored part has facts at all.
    boolean areStored() {
        return stored.parts().containsKey(ShapeFacts.FORMAT);
    }

    /// Reports what this program would read differently.
    void check(Report report) {
        String before = ShapeFacts.in(stored, ShapeFacts.FORMAT);
        String now = ShapeFacts.in(own, ShapeFacts.FORMAT);
        if (before != null && now != null && !before.equals(now)) {
            report.differ(
                    "had %s, and has %s now".formatted(formatOf(before), formatOf(now)),
                    "keep it as it was");
        }
        if (ShapeFacts.ACCEPTED.equals(ShapeFacts.in(stored, ShapeFacts.NULL))
                && ShapeFacts.REFUSED.equals(ShapeFacts.in(own, ShapeFacts.NULL))) {
            report.differ(
                    "may be null in stored data, and its class refuses null now", "accept null");
        }
        checkDefault(report);
        stored.parts()
                .forEach((name, fact) -> {
                    if (name.startsWith(ShapeFacts.READS) && !own.parts().containsKey(name)) {
                        report.differ(
                                "no longer reads " + name.substring(ShapeFacts.READS.length()),
                                "keep that, because stored data may need it");
                    } else if (name.startsWith(ShapeFacts.NAME)) {
                        checkName(name, fact.kind(), report);
                    }
                });
    }

    /// Reports changed code that would convert stored values differently, or merge them.
    void checkCode(Report report) {
        if (differs(ShapeFacts.CONVERSION)) {
            report.differ(
                    "is converted differently now by a constructor, factory, setter or getter",
                    "keep that code as it was, and convert in a handler");
        }
        for (String fact : List.of(ShapeFacts.EQUALITY, ShapeFacts.ORDER)) {
            if (differs(fact)) {
                report.differ(
                        "had %s, and has %s now, %s"
                                .formatted(
                                        ShapeFacts.in(stored, fact),
                                        ShapeFacts.in(own, fact),
                                        MERGES),
                        "keep it as it was");
            }
        }
        // an equals that gains a field keeps all stored elements apart
        if (differs(ShapeFacts.COMPARED)
                && isCompared(stored)
                && !ShapeFacts.EXACTLY.equals(ShapeFacts.in(own, ShapeFacts.COMPARED))) {
            report.differ(
                    "no longer counts in equals and hashCode as it did, " + MERGES,
                    "keep it in both, as in the primary constructor of a data class");
        }
    }

    /// Whether a field keeps the elements of a set, or the keys of a map, apart.
    static boolean isCompared(Shape field) {
        return !Objects.requireNonNullElse(ShapeFacts.in(field, ShapeFacts.COMPARED), "").isEmpty();
    }

    private boolean differs(String fact) {
        String before = ShapeFacts.in(stored, fact);
        String now = ShapeFacts.in(own, fact);
        return before != null && now != null && !now.equals(before);
    }

    private static String formatOf(String text) {
        return text.isEmpty() ? "the plain format" : "the format `" + text + "`";
    }

    /// Two fields or constants that swap their stored names have the same shape.
    private void checkName(String fact, String before, Report report) {
        String now = ShapeFacts.in(own, fact);
        SortedMap<String, Shape> parts = ShapeFacts.partsOf(own);
        Shape heir = parts.get(before);
        if (now != null
                && !now.equals(before)
                && heir != null
                && heir.status() != Shape.Status.RETIRED) {
            report.differ(
                    "stored %s as \"%s\", which now means something else"
                            .formatted(fact.substring(ShapeFacts.NAME.length()), before),
                    "keep the stored names");
        }
    }

    /// A default that depends on the time differs without any change of its class.
    void checkDefault(Report report) {
        String before = ShapeFacts.in(stored, ShapeFacts.DEFAULT);
        String now = ShapeFacts.in(own, ShapeFacts.DEFAULT);
        if (ShapeFacts.REFUSED.equals(before) || !stored.parts().containsKey(ShapeFacts.OMITTED)) {
            return;
        }
        String code = ShapeFacts.in(stored, ShapeFacts.DEFAULT_CODE);
        String ownCode = ShapeFacts.in(own, ShapeFacts.DEFAULT_CODE);
        // a constant is compared by its value below, so the classes that it uses may change
        boolean hasValues =
                before != null
                        && now != null
                        && !(code + " " + ownCode).contains(ShapeFacts.DERIVED)
                        && !(code + " " + ownCode).contains(ShapeFacts.VARIES);
        if (code != null && ownCode != null && !code.equals(ownCode) && !hasValues) {
            report.differ(
                    "has another default now, which stored data without it would get",
                    "keep its default");
            return;
        }
        if (before == null || now == null) {
            return;
        }
        String[] old = before.split(" ", 2);
        String[] next = now.split(" ", 2);
        // old data certainly lacks a field of a later version, whatever has changed its default
        boolean isAdded = stored.since() > 1 || stored.role() == Shape.Role.FACT;
        boolean mayDiffer =
                old[0].equals(next[0])
                        && Objects.equals(code, ownCode)
                        && (!isAdded || (code + before + now).contains(ShapeFacts.VARIES));
        if (next.length == 1 || (!mayDiffer && !old[1].equals(next[1]))) {
            report.differ(
                    "is %s where stored data lacks it, and would %s now"
                            .formatted(old[1], next.length == 1 ? "be refused" : "be " + next[1]),
                    "keep its default");
        }
    }

    /// What a shape keeps of a field whose version is not active: see [ShapeFacts#PENDING].
    static Shape pending(Shape field) {
        SortedMap<String, Shape> facts = new TreeMap<>(field.parts());
        facts.keySet()
                .retainAll(
                        Set.of(
                                ShapeFacts.DEFAULT,
                                ShapeFacts.DEFAULT_CODE,
                                ShapeFacts.CONVERSION,
                                ShapeFacts.OMITTED));
        return ShapeFacts.of("").with(facts);
    }

    /// The facts to store: this program's, and those about the stored data.
    SortedMap<String, Shape> merged(Predicate<Shape> isActive) {
        SortedMap<String, Shape> facts = new TreeMap<>();
        stored.parts()
                .forEach((name, fact) -> {
                    if (name.equals(ShapeFacts.OMITTED) || name.equals(ShapeFacts.WAITS)) {
                        facts.put(name, fact);
                    }
                });
        own.parts()
                .forEach((name, fact) -> {
                    if (ShapeFacts.isFact(name)
                            && !name.equals(ShapeFacts.MORE)
                            && isActive.test(fact)) {
                        facts.put(name, fact);
                    }
                });
        return facts;
    }
}
