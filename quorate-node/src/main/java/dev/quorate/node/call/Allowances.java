package dev.quorate.node.call;

import dev.quorate.node.json.Shape;
import dev.quorate.node.json.ShapeFacts;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.Hash64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Decides which of a program's `allowChange` entries apply. An entry is a path, or a path with a
/// number, such as `value.day#2`. Pure.
///
/// The stored shape lists each entry that a program has had, so that one that stays in the code
/// admits no further change. It still applies to the latest program that had it as its highest
/// number for that path, which may restart or return in a rollback.
final class Allowances {
    private static final Pattern NUMBERED = Pattern.compile("(?s)(.*)#([0-9]{1,9})");

    /// The JSON of a timestamp, a date or a UUID.
    private static final Pattern GENERATED =
            Pattern.compile(
                    "[0-9.]{10,}|\\[[0-9]{4},[0-9,]+]|\"[0-9]{4}-[0-9]{2}-[0-9]{2}.*"
                            + "|\"\\p{XDigit}{8}-[\\p{XDigit}-]{27}\"");

    /// By entry, the hash of the program to which it still applies; empty for none.
    private final SortedMap<String, String> used = new TreeMap<>();

    private final Set<String> declared;
    private final String program;

    /// By path, the declared entry with the highest number.
    private final Map<String, String> latest = new HashMap<>();

    private final Set<String> admitted = new HashSet<>();

    Allowances(Set<String> declared, @Nullable Shape stored, Shape own) {
        this.declared = declared;
        program =
                declared.isEmpty()
                        ? ""
                        : Long.toHexString(Hash64.of(own.writeTo(new BytesWriter()).finish()));
        if (stored != null) {
            stored.parts()
                    .forEach((name, fact) -> {
                        if (name.startsWith(ShapeFacts.ALLOWED)) {
                            used.put(name.substring(ShapeFacts.ALLOWED.length()), fact.kind());
                        }
                    });
        }
        for (String entry : declared.stream().sorted().toList()) {
            latest.merge(
                    pathOf(entry),
                    entry,
                    (one, other) -> numberOf(one) < numberOf(other) ? other : one);
            if (used.getOrDefault(entry, program).equals(program)) {
                admitted.add(pathOf(entry));
                admitted.add(entry); // the name of a property may end with a number, too
            }
        }
    }

    private static String pathOf(String entry) {
        Matcher numbered = NUMBERED.matcher(entry);
        return numbered.matches() ? numbered.group(1) : entry;
    }

    private static int numberOf(String entry) {
        Matcher numbered = NUMBERED.matcher(entry);
        return numbered.matches() ? Integer.parseInt(numbered.group(2)) : 1;
    }

    boolean admit(String path) {
        return admitted.contains(path);
    }

    /// An initial value with the present time or a random id differs at each start of one program,
    /// so its entry is never used up.
    boolean admitGenerated(String path, Shape stored, Shape own) {
        return path.startsWith("initial")
                && GENERATED.matcher(stored.kind()).matches()
                && GENERATED.matcher(own.kind()).matches()
                && latest.keySet().stream().anyMatch(one -> (path + ".").startsWith(one + "."));
    }

    /// The advice for a refused change.
    String offerFor(String path) {
        int last =
                used.keySet().stream()
                        .filter(entry -> entry.equals(path) || pathOf(entry).equals(path))
                        .mapToInt(entry -> entry.equals(path) ? 1 : numberOf(entry))
                        .max()
                        .orElse(0);
        return last == 0
                ? "or add allowChange(\"%s\") if the change is safe".formatted(path)
                : "an earlier program has used up the allowChange for this path; add"
                        + " allowChange(\"%s#%d\") if this change is safe, too"
                                .formatted(path, last + 1);
    }

    /// The shape to store, in which all entries of this program are used up.
    Shape recordIn(Shape merged) {
        SortedMap<String, String> all = new TreeMap<>(used);
        all.replaceAll((entry, hash) -> latest.containsKey(pathOf(entry)) ? hash : "");
        declared.forEach(entry -> all.putIfAbsent(entry, ""));
        latest.values().forEach(entry -> all.put(entry, program));
        SortedMap<String, Shape> parts = new TreeMap<>(merged.parts());
        all.forEach((entry, hash) -> parts.put(ShapeFacts.ALLOWED + entry, ShapeFacts.of(hash)));
        return merged.with(parts);
    }
}
