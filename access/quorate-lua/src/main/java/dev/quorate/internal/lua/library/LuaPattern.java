package dev.quorate.internal.lua.library;

import dev.quorate.internal.lua.syntax.Numerals;
import dev.quorate.internal.lua.vm.LuaMachine;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaValues;
import java.util.Arrays;
import java.util.HexFormat;

/// Matches a pattern (Lua manual, §5.4.1) against one subject, by backtracking. Every attempt
/// counts as a step. A malformed part is an error only when the match reaches it.
final class LuaPattern {
    /// The result of a failed match.
    static final int NONE = -1;

    private static final int CAPTURES_MAX = 32;
    private static final int DEPTH_MAX = 200;
    private static final int OPEN = -1;
    private static final int POSITION = -2;

    private final LuaMachine machine;
    private final LuaMeter meter;
    private final String subject;
    private final String pattern;
    private final int[] starts = new int[CAPTURES_MAX];
    private final int[] lengths = new int[CAPTURES_MAX];
    private int captures;
    private int depth;

    /// @param pattern ends at its first zero byte
    LuaPattern(LuaMachine machine, String subject, String pattern) {
        this.machine = machine;
        this.meter = machine.meter();
        this.subject = subject;
        meter.copy(pattern.length());
        this.pattern = LuaValues.beforeZero(pattern);
    }

    /// The end of the match that begins at an index of the subject, or [#NONE].
    int matchAt(int start) {
        captures = 0;
        depth = 0;
        return nested(start, 0);
    }

    /// The captures of the last match; the whole match if the pattern has none.
    Object[] captures(int start, int end) {
        Object[] values = new Object[Math.max(1, captures)];
        Arrays.setAll(values, i -> capture(i, start, end));
        return values;
    }

    boolean hasCaptures() {
        return captures > 0;
    }

    Object capture(int index, int start, int end) {
        if (index >= captures) {
            if (index > 0) {
                throw machine.error("invalid capture index");
            }
            return meter.counted(subject.substring(start, end));
        }
        return switch (lengths[index]) {
            case OPEN -> throw machine.error("unfinished capture");
            case POSITION -> starts[index] + 1.0;
            default ->
                    meter.counted(subject.substring(starts[index], starts[index] + lengths[index]));
        };
    }

    private char symbol(int index) {
        return index < pattern.length() ? pattern.charAt(index) : 0;
    }

    private int nested(int start, int from) {
        if (++depth > DEPTH_MAX) {
            throw machine.error("pattern too complex");
        }
        int end = rest(start, from);
        depth--;
        return end;
    }

    /// Matches the pattern from an index on.
    private int rest(int start, int from) {
        int at = start;
        int item = from;
        while (at != NONE && item < pattern.length()) {
            meter.step(2);
            char c = symbol(item);
            char following = symbol(item + 1);
            if (c == '(' || c == ')') {
                return c == '(' ? open(at, item) : close(at, item);
            } else if (c == '$' && following == 0) {
                return at == subject.length() ? at : NONE;
            } else if (c == '%' && following == 'b') {
                at = balanced(at, symbol(item + 2), symbol(item + 3));
                item += 4;
            } else if (c == '%' && following == 'f') {
                at = isFrontier(at, item + 2) ? at : NONE;
                item = endOfClass(item + 2);
            } else if (c == '%' && Numerals.isDigit(following)) {
                at = repeated(at, following - '1');
                item += 2;
            } else {
                int end = endOfClass(item);
                char quantifier = symbol(end);
                if (quantifier == '*' || quantifier == '+' || quantifier == '-') {
                    return quantifier == '-'
                            ? shortest(at, item, end)
                            : longest(at, item, end, quantifier == '+' ? 1 : 0);
                }
                boolean isNext = isNext(at, item, end);
                if (quantifier == '?') {
                    int withIt = isNext ? nested(at + 1, end + 1) : NONE;
                    if (withIt != NONE) {
                        return withIt;
                    }
                    item = end + 1;
                } else {
                    at = isNext ? at + 1 : NONE;
                    item = end;
                }
            }
        }
        return at;
    }

    private int open(int at, int item) {
        if (captures == CAPTURES_MAX) {
            throw machine.error("too many captures");
        }
        boolean isPosition = symbol(item + 1) == ')';
        starts[captures] = at;
        lengths[captures++] = isPosition ? POSITION : OPEN;
        int end = nested(at, item + (isPosition ? 2 : 1));
        captures -= end == NONE ? 1 : 0;
        return end;
    }

    private int close(int at, int item) {
        int index = captures - 1;
        while (index >= 0 && lengths[index] != OPEN) {
            index--;
        }
        if (index < 0) {
            throw machine.error("invalid pattern capture");
        }
        lengths[index] = at - starts[index];
        int end = nested(at, item + 1);
        if (end == NONE) {
            lengths[index] = OPEN;
        }
        return end;
    }

    private int balanced(int start, char opener, char closer) {
        if (opener == 0 || closer == 0) {
            throw machine.error("unbalanced pattern");
        }
        if (start >= subject.length() || subject.charAt(start) != opener) {
            return NONE;
        }
        int open = 1;
        for (int at = start + 1; at < subject.length(); at++) {
            meter.step(1);
            open += subject.charAt(at) == closer ? -1 : subject.charAt(at) == opener ? 1 : 0;
            if (open == 0) {
                return at + 1;
            }
        }
        return NONE;
    }

    private boolean isFrontier(int at, int set) {
        if (symbol(set) != '[') {
            throw machine.error("missing '[' after '%f' in pattern");
        }
        int end = endOfClass(set);
        return !isInSet(at == 0 ? 0 : subject.charAt(at - 1), set, end)
                && isInSet(at == subject.length() ? 0 : subject.charAt(at), set, end);
    }

    private int repeated(int at, int index) {
        if (index < 0 || index >= captures || lengths[index] == OPEN) {
            throw machine.error("invalid capture index");
        }
        int length = lengths[index];
        meter.scan(Math.max(0, length));
        return length >= 0 && subject.regionMatches(at, subject, starts[index], length)
                ? at + length
                : NONE;
    }

    private int longest(int start, int item, int end, int countMin) {
        int at = start;
        while (isNext(at, item, end)) {
            at++;
        }
        int result = NONE;
        for (; result == NONE && at >= start + countMin; at--) {
            result = nested(at, end + 1);
        }
        return result;
    }

    private int shortest(int start, int item, int end) {
        int at = start;
        int result = nested(at, end + 1);
        while (result == NONE && isNext(at, item, end)) {
            result = nested(++at, end + 1);
        }
        return result;
    }

    /// The index after the character class that begins at an index.
    private int endOfClass(int item) {
        if (symbol(item) == '%' && symbol(item + 1) == 0) {
            throw machine.error("malformed pattern (ends with '%')");
        }
        if (symbol(item) != '[') {
            return item + (symbol(item) == '%' ? 2 : 1);
        }
        int at = item + (symbol(item + 1) == '^' ? 2 : 1);
        do {
            if (symbol(at) == 0) {
                throw machine.error("malformed pattern (missing ']')");
            }
            at += symbol(at) == '%' ? 2 : 1;
        } while (symbol(at) != ']');
        meter.step((at - item) / 3);
        return at + 1;
    }

    /// Whether the subject has a character of a class at an index.
    private boolean isNext(int at, int item, int end) {
        if (at >= subject.length()) {
            return false;
        }
        meter.step(1 + (end - item) / 3);
        char c = subject.charAt(at);
        return switch (symbol(item)) {
            case '.' -> true;
            case '%' -> isOfClass(c, symbol(item + 1));
            case '[' -> isInSet(c, item, end);
            default -> symbol(item) == c;
        };
    }

    private boolean isInSet(char c, int set, int end) {
        boolean isInverted = symbol(set + 1) == '^';
        boolean isFound = false;
        int at = set + (isInverted ? 2 : 1);
        while (!isFound && at < end - 1) {
            if (symbol(at) == '%') {
                isFound = isOfClass(c, symbol(at + 1));
                at += 2;
            } else if (symbol(at + 1) == '-' && at + 2 < end - 1) {
                isFound = c >= symbol(at) && c <= symbol(at + 2);
                at += 3;
            } else {
                isFound = c == symbol(at++);
            }
        }
        return isFound != isInverted;
    }

    private static boolean isOfClass(char c, char name) {
        if (!Numerals.isLetter(name) || "acdlpsuwxz".indexOf(name | 32) < 0) {
            return c == name;
        }
        boolean isWord = Numerals.isLetter(c) || Numerals.isDigit(c);
        boolean isMember =
                switch (name | 32) {
                    case 'a' -> Numerals.isLetter(c);
                    case 'c' -> c < ' ' || c == 127;
                    case 'd' -> Numerals.isDigit(c);
                    case 'l' -> c >= 'a' && c <= 'z';
                    case 'p' -> c > ' ' && c < 127 && !isWord;
                    case 's' -> Numerals.isSpace(c);
                    case 'u' -> c >= 'A' && c <= 'Z';
                    case 'w' -> isWord;
                    case 'x' -> HexFormat.isHexDigit(c);
                    default -> c == 0;
                };
        return isMember == (name >= 'a');
    }
}
