package dev.quorate.internal.lua.syntax;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The variables that are visible in the function that is being parsed (Lua manual, §2.6).
final class FunctionScope {
    private static final int LOCALS_MAX = 200;
    private static final int CAPTURED_MAX = 60;

    final @Nullable FunctionScope outer;
    final List<LuaVariable> captured = new ArrayList<>();
    boolean hasEllipsis;
    boolean usesEllipsis;
    int loops;

    private final List<LuaVariable> visible = new ArrayList<>();
    private final int firstLine;

    /// Names that were found in no scope of this function, so that each is searched for once.
    private final Map<String, LuaExpression> foreign = new HashMap<>();

    FunctionScope(@Nullable FunctionScope outer, int firstLine) {
        this.outer = outer;
        this.firstLine = firstLine;
    }

    void declare(List<LuaVariable> variables, int line) {
        visible.addAll(variables);
        if (visible.size() > LOCALS_MAX) {
            throw tooMany(LOCALS_MAX + " local variables", line);
        }
    }

    int mark() {
        return visible.size();
    }

    /// Ends the scope of the variables that were declared since [#mark].
    void release(int mark) {
        visible.subList(mark, visible.size()).clear();
    }

    LuaExpression resolve(String name, int line) {
        for (int i = visible.size() - 1; i >= 0; i--) {
            if (visible.get(i).name().equals(name)) {
                return new LuaExpression.LocalName(visible.get(i));
            }
        }
        LuaExpression found = foreign.computeIfAbsent(name, _ -> resolveOutside(name, line));
        return found instanceof LuaExpression.GlobalName
                ? new LuaExpression.GlobalName(name, line)
                : found;
    }

    private LuaExpression resolveOutside(String name, int line) {
        LuaExpression found =
                outer == null
                        ? new LuaExpression.GlobalName(name, line)
                        : outer.resolve(name, line);
        return switch (found) {
            case LuaExpression.LocalName(LuaVariable variable) -> capture(variable, line);
            case LuaExpression.OuterName(LuaVariable variable, _) -> capture(variable, line);
            default -> found;
        };
    }

    private LuaExpression capture(LuaVariable variable, int line) {
        variable.capture();
        if (!captured.contains(variable)) {
            captured.add(variable);
        }
        if (captured.size() > CAPTURED_MAX) {
            throw tooMany(CAPTURED_MAX + " upvalues", line);
        }
        return new LuaExpression.OuterName(variable, captured.indexOf(variable));
    }

    private LuaSyntaxError tooMany(String what, int line) {
        String function = outer == null ? "main function" : "function at line " + firstLine;
        return new LuaSyntaxError(line, function + " has more than " + what);
    }
}
