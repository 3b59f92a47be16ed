package dev.quorate.internal.lua.library;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.lua.syntax.Numerals;
import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaBuffer;
import dev.quorate.internal.lua.vm.LuaBuiltin;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaOperators;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaValues;

/// The functions of `string` that use a [LuaPattern].
final class StringSearches {
    private static final String SPECIAL = "^$*+?.([%-";

    private StringSearches() {}

    static Object find(LuaArguments in) {
        String subject = in.text(1);
        String pattern = in.text(2);
        in.meter().scan(pattern.length());
        if (!LuaValues.isTrue(in.get(4))
                && LuaValues.beforeZero(pattern).chars().anyMatch(c -> SPECIAL.indexOf(c) >= 0)) {
            return search(in, /* withRange= */ true);
        }
        int start = indexOf(subject, pattern, start(in, subject), in.meter());
        return start < 0 ? NIL : LuaValues.results(start + 1.0, (double) start + pattern.length());
    }

    static Object match(LuaArguments in) {
        return search(in, /* withRange= */ false);
    }

    private static int start(LuaArguments in, String subject) {
        return Math.clamp(
                StringLibrary.absolute(in.offset(3, 1), subject) - 1, 0, subject.length());
    }

    /// [String#indexOf(String)] may take quadratic time, which must be counted.
    private static int indexOf(String subject, String part, int from, LuaMeter meter) {
        int at = from;
        while (!subject.startsWith(part, at)) {
            int next = subject.indexOf(part.charAt(0), at + 1);
            meter.step(1);
            meter.copy((long) (next < 0 ? subject.length() : next) - at + 4L * part.length());
            if (next < 0) {
                return -1;
            }
            at = next;
        }
        return at;
    }

    private static Object search(LuaArguments in, boolean withRange) {
        String subject = in.text(1);
        String text = in.text(2);
        boolean isAnchored = text.startsWith("^");
        LuaPattern pattern =
                new LuaPattern(in.machine(), subject, isAnchored ? text.substring(1) : text);
        int first = start(in, subject);
        for (int start = first; start <= (isAnchored ? first : subject.length()); start++) {
            int end = pattern.matchAt(start);
            if (end != LuaPattern.NONE) {
                Object[] captures =
                        withRange && !pattern.hasCaptures()
                                ? LuaValues.results()
                                : pattern.captures(start, end);
                return withRange
                        ? LuaValues.prepend(start + 1.0, LuaValues.prepend((double) end, captures))
                        : captures;
            }
        }
        return NIL;
    }

    static Object matches(LuaArguments in) {
        Object[] texts = {in.text(1), in.text(2)};
        int[] next = {0};
        return new LuaBuiltin(
                in.meter(),
                call -> nextMatch(call, (String) texts[0], (String) texts[1], next),
                texts);
    }

    private static Object nextMatch(LuaArguments in, String subject, String text, int[] next) {
        LuaPattern pattern = new LuaPattern(in.machine(), subject, text);
        for (int start = next[0]; start <= subject.length(); start++) {
            int end = pattern.matchAt(start);
            if (end != LuaPattern.NONE) {
                next[0] = Math.max(end, start + 1);
                return pattern.captures(start, end);
            }
        }
        return LuaValues.results();
    }

    static Object substitute(LuaArguments in) {
        String subject = in.text(1);
        String text = in.text(2);
        int countMax = in.integer(4, subject.length() + 1);
        Object source = in.get(3);
        in.check(
                LuaValues.isText(source)
                        || LuaValues.isFunction(source)
                        || source instanceof LuaTable,
                3,
                "string/function/table expected");
        boolean isAnchored = text.startsWith("^");
        LuaPattern pattern =
                new LuaPattern(in.machine(), subject, isAnchored ? text.substring(1) : text);
        LuaBuffer out = new LuaBuffer(in.meter());
        int count = 0;
        int at = 0;
        boolean hasMore = true;
        while (hasMore && count < countMax) {
            int end = pattern.matchAt(at);
            if (end != LuaPattern.NONE) {
                count++;
                replace(in, pattern, subject.substring(at, end), at, out);
            }
            hasMore = !isAnchored && (end > at || at < subject.length());
            if (end > at) {
                at = end;
            } else if (at < subject.length()) {
                out.add(subject.charAt(at++));
            }
        }
        return LuaValues.results(out.add(subject.substring(at)).finish(), (double) count);
    }

    private static void replace(
            LuaArguments in, LuaPattern pattern, String whole, int start, LuaBuffer out) {
        LuaOperators operators = in.machine().operators();
        int end = start + whole.length();
        if (LuaValues.isText(in.get(3))) {
            String template = in.text(3);
            in.meter().step(2 + template.length() / 4);
            int i = 0;
            while (i < template.length()) {
                char c = template.charAt(i++);
                char named = c != '%' ? c : i < template.length() ? template.charAt(i++) : 0;
                if (c == '%' && Numerals.isDigit(named)) {
                    out.add(
                            named == '0'
                                    ? whole
                                    : operators.toText(pattern.capture(named - '1', start, end)));
                } else {
                    out.add(named);
                }
            }
            return;
        }
        Object value =
                in.get(3) instanceof LuaTable table
                        ? operators.get(table, pattern.capture(0, start, end))
                        : LuaValues.first(
                                in.machine().call(in.get(3), pattern.captures(start, end)));
        if (LuaValues.isTrue(value) && !LuaValues.isText(value)) {
            throw in.error("invalid replacement value (a " + LuaValues.typeOf(value) + ")");
        }
        out.add(LuaValues.isTrue(value) ? operators.toText(value) : whole);
    }
}
