package dev.quorate.node.json;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// A value in a [SymbolicExecution]. Two references to one object are the same symbol.
final class Symbol {
    /// Also null, false and the value of a field that was never assigned.
    static final Symbol ZERO = new Symbol(Formula.of("0"), new Constant(0));

    static final Symbol ONE = new Symbol(Formula.of("1"), new Constant(1));

    /// Without what was done to the object later; see [SymbolicState#formulaOf].
    final Formula formula;

    final Source source;

    /// Whether the executed code has created it, so that no value of the JSON is the same object.
    final boolean isNew;

    /// Where a value comes from.
    sealed interface Source {}

    record Constant(Object value) implements Source {}

    /// A value of the JSON.
    record Input() implements Source {}

    /// An object that the executed code has created.
    record Created(Class<?> type) implements Source {}

    /// An array that the executed code has created.
    record NewArray() implements Source {}

    /// A value of a new map that holds only new values.
    record NewPart(Symbol owner) implements Source {}

    /// One of two values, from branches that have joined.
    record Choice(Formula condition, Symbol first, Symbol second) implements Source {}

    /// The result of an operation.
    ///
    /// @param owners the objects that change when this one does, such as the list of an element
    record Computed(List<Symbol> owners) implements Source {}

    Symbol(Formula formula, Source source) {
        this.formula = formula;
        this.source = source;
        isNew =
                switch (source) {
                    case Created _, NewArray _, NewPart _ -> true;
                    case Choice(var _, Symbol first, Symbol second) -> first.isNew && second.isNew;
                    case Constant _, Input _, Computed _ -> false;
                };
    }

    static Symbol computed(Formula formula) {
        return new Symbol(formula, new Computed(List.of()));
    }

    static Symbol input(String name) {
        return new Symbol(
                Formula.of("input " + name).with(Formula.Trait.USES_INPUT, /* applies= */ true),
                new Input());
    }

    static Symbol of(boolean flag) {
        return flag ? ONE : ZERO;
    }

    /// A number has the same formula in each width, so that a field may be widened.
    static Symbol constant(Object value) {
        return switch (value.toString()) {
            case "0", "0.0" -> value instanceof Number ? ZERO : named(value);
            case "1" -> value instanceof Number ? ONE : named(value);
            default -> named(value);
        };
    }

    private static Symbol named(Object value) {
        return new Symbol(
                Formula.of((value instanceof Number ? "number " : "text ") + value),
                new Constant(value));
    }

    /// Null unless this is a constant `int`.
    @Nullable Integer integer() {
        return source instanceof Constant(Integer value) ? value : null;
    }

    /// Null unless the executed code has created this object.
    @Nullable Class<?> createdClass() {
        return source instanceof Created(Class<?> type) ? type : null;
    }

    /// Whether this is a value of the JSON, or known to be a part of one.
    boolean isWithinInput() {
        return source instanceof Input
                || (source instanceof Computed(List<Symbol> owners)
                        && owners.size() == 1
                        && owners.getFirst().isWithinInput());
    }
}
