package dev.quorate.internal.listener.resp;

import dev.quorate.types.Bytes;

/// Pattern of `KEYS` and `SCAN`: `*` stands for any bytes, `?` for one, `[ab]`, `[^ab]` and `[a-z]`
/// for one of some; `\` takes the special meaning from the next byte.
public record Glob(Bytes pattern) {
    /// Longest pattern, in bytes: a match takes time proportional to pattern length times text
    /// length at most.
    public static final int BYTES_MAX = 1024;

    /// Whether the pattern matches the whole text.
    public boolean matches(Bytes text) {
        int length = pattern.length();
        int star = -1;
        int resume = 0;
        int p = 0;
        int t = 0;
        while (t < text.length()) {
            boolean any = p < length && pattern.at(p) == '*';
            int next = any || p == length ? -1 : after(p, text.at(t));
            if (any) {
                star = p++;
                resume = t;
            } else if (next >= 0) {
                p = next;
                t++;
            } else if (star >= 0) {
                // extend the match of the last star by one byte
                p = star + 1;
                t = ++resume;
            } else {
                return false;
            }
        }
        while (p < length && pattern.at(p) == '*') {
            p++;
        }
        return p == length;
    }

    /// Position after the element at `p` if it matches a byte, otherwise -1.
    private int after(int p, byte value) {
        return switch (pattern.at(p)) {
            case '?' -> p + 1;
            case '[' -> afterSet(p + 1, value & 0xff);
            case '\\' -> {
                int literal = p + 1 < pattern.length() ? p + 1 : p;
                yield pattern.at(literal) == value ? literal + 1 : -1;
            }
            default -> pattern.at(p) == value ? p + 1 : -1;
        };
    }

    /// The position after the match, for a set whose content begins at `p`. The end of the pattern
    /// also ends the set.
    private int afterSet(int p, int value) {
        int length = pattern.length();
        boolean negated = p < length && pattern.at(p) == '^';
        int at = negated ? p + 1 : p;
        boolean found = false;
        while (at < length && pattern.at(at) != ']') {
            if (pattern.at(at) == '\\' && at + 1 < length) {
                at++;
            }
            int first = pattern.at(at) & 0xff;
            int last = first;
            if (at + 2 < length && pattern.at(at + 1) == '-') {
                last = pattern.at(at + 2) & 0xff;
                at += 2;
            }
            found |= value >= Math.min(first, last) && value <= Math.max(first, last);
            at++;
        }
        return found == negated ? -1 : Math.min(length, at + 1);
    }
}
