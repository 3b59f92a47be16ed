package dev.quorate.node.json;

import java.lang.classfile.TypeKind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;

/// The operand stack, local variables, heap and path condition at one instruction of a
/// [SymbolicExecution]. A `long` or `double` takes two slots of the stack, as in the JVM.
final class SymbolicState {
    /// The field that sums up the changes of an object whose real fields are not tracked.
    private static final String CHANGES = "";

    /// The field that is set once a new container holds an object that is not new.
    private static final String SHARES = " shares";

    private static final int DEPTH_MAX = 4;

    /// Stands for all objects when it is not known which of them has changed.
    private static final Symbol ANY_OBJECT = Symbol.computed(Formula.of("any object"));

    final List<Symbol> stack = new ArrayList<>();
    final Map<Integer, Symbol> locals = new HashMap<>();
    private Map<Symbol, SortedMap<String, Symbol>> heap = new HashMap<>();
    private List<Formula> conditions = new ArrayList<>();

    /// What remains of the work that all states of one execution may do.
    private final AtomicInteger budget;

    SymbolicState(AtomicInteger budget) {
        this.budget = budget;
    }

    /// Counts work, since joined values can grow exponentially.
    ///
    /// @throws SymbolicExecution.Unsupported if the budget is spent
    void spend(int work) {
        if (budget.addAndGet(-work) < 0) {
            throw new SymbolicExecution.Unsupported();
        }
    }

    void push(Symbol value, TypeKind kind) {
        stack.addAll(Collections.nCopies(kind.slotSize(), value));
    }

    Symbol pop(TypeKind kind) {
        Symbol value = stack.getLast();
        stack.subList(stack.size() - kind.slotSize(), stack.size()).clear();
        return value;
    }

    Symbol pop() {
        return stack.removeLast();
    }

    /// A state for a called method, with the heap of this one.
    SymbolicState enter() {
        SymbolicState called = new SymbolicState(budget);
        called.resume(this);
        return called;
    }

    /// Continues with the heap that a called method has left.
    void resume(SymbolicState returned) {
        heap = returned.heap;
        conditions = returned.conditions;
    }

    /// A copy for the branch that is taken under a condition.
    SymbolicState fork(Formula condition) {
        SymbolicState copy = new SymbolicState(budget);
        spend(heap.size() + conditions.size());
        copy.stack.addAll(stack);
        copy.locals.putAll(locals);
        heap.forEach((owner, fields) -> copy.heap.put(owner, new TreeMap<>(fields)));
        copy.conditions.addAll(conditions);
        copy.conditions.add(condition);
        return copy;
    }

    Symbol create(Class<?> type, Formula formula) {
        Symbol object = new Symbol(formula, new Symbol.Created(type));
        heap.put(object, new TreeMap<>());
        return object;
    }

    /// @param field the formula of the instruction that reads it
    Symbol read(Symbol owner, String name, Formula field) {
        spend(1);
        Symbol known = fieldsOf(owner).get(name);
        if (known != null) {
            return known;
        }
        return switch (owner.source) {
            case Symbol.Created _ -> Symbol.ZERO;
            case Symbol.Choice(Formula condition, Symbol first, Symbol second) ->
                    choose(condition, read(first, name, field), this, read(second, name, field));
            default ->
                    new Symbol(
                            Formula.of("field", field, formulaOf(owner)),
                            new Symbol.Computed(List.of(owner)));
        };
    }

    void write(Symbol owner, String name, Symbol value) {
        if (!(owner.source instanceof Symbol.Constant)) {
            heap.computeIfAbsent(owner, _ -> new TreeMap<>()).put(name, value);
        }
        List<Symbol> owners =
                switch (owner.source) {
                    case Symbol.Computed(List<Symbol> known) -> known;
                    case Symbol.NewPart(Symbol map) -> List.of(map);
                    case Symbol.Choice(var _, Symbol first, Symbol second) when owner.isNew ->
                            List.of(first, second);
                    default -> List.of();
                };
        owners.forEach(one -> change(one, Formula.of(name, owner.formula, formulaOf(value))));
        // such as an element of a filtered list, which the original list also has
        if (owner.formula.usesInput() && !owner.isNew && !owner.isWithinInput()) {
            changeAny(Formula.of(name, owner.formula, formulaOf(value)));
        }
    }

    /// Notes that a container may hold a value from now on.
    void hold(Symbol container, Symbol value) {
        if (container.createdClass() != null
                && !value.isNew
                && !(value.source instanceof Symbol.Constant)) {
            write(container, SHARES, Symbol.ONE);
        }
    }

    /// Whether a container and all its values are new, as for Kotlin's `groupBy`.
    boolean holdsOnlyNew(Symbol container) {
        return container.createdClass() != null
                && fieldsOf(container).getOrDefault(SHARES, Symbol.ZERO).equals(Symbol.ZERO);
    }

    /// Notes an operation that may modify any object.
    void changeAny(Formula operation) {
        change(ANY_OBJECT, operation);
    }

    /// The formula of [Symbol#ZERO] if [#changeAny] has noted nothing.
    Formula changesOfAny() {
        return changesOf(ANY_OBJECT);
    }

    /// Whether the code has modified an object that it has not created.
    boolean hasSideEffects() {
        return heap.keySet().stream().anyMatch(one -> !one.isNew);
    }

    /// Notes an operation that modifies an object, such as sorting a list.
    void change(Symbol object, Formula operation) {
        write(object, CHANGES, Symbol.computed(Formula.of("then", changesOf(object), operation)));
    }

    /// The formula of [Symbol#ZERO] if [#change] has noted nothing.
    Formula changesOf(Symbol object) {
        return fieldsOf(object).getOrDefault(CHANGES, Symbol.ZERO).formula;
    }

    SortedMap<String, Symbol> fieldsOf(Symbol object) {
        return heap.getOrDefault(object, Collections.emptySortedMap());
    }

    /// The formula of a value, with its present fields and changes.
    Formula formulaOf(Symbol value) {
        return formulaOf(value, DEPTH_MAX);
    }

    private Formula formulaOf(Symbol value, int depth) {
        spend(1 + fieldsOf(value).size());
        Formula all = value.formula;
        for (Map.Entry<String, Symbol> field : fieldsOf(value).entrySet()) {
            if (depth > 0
                    && !(field.getValue().equals(Symbol.ZERO) && value.createdClass() != null)) {
                all = Formula.of(field.getKey(), all, formulaOf(field.getValue(), depth - 1));
            }
        }
        return all;
    }

    /// The state in which this branch and another one join. Only the conditions in which they
    /// differ count, so a check that precedes both is in no formula.
    SymbolicState join(SymbolicState other) {
        int common = 0;
        while (common < Math.min(conditions.size(), other.conditions.size())
                && conditions.get(common).equals(other.conditions.get(common))) {
            common++;
        }
        Formula condition =
                Formula.of(
                        "or",
                        Formula.of("and", conditions.subList(common, conditions.size())),
                        Formula.of(
                                "and", other.conditions.subList(common, other.conditions.size())));
        SymbolicState joined = new SymbolicState(budget);
        spend(heap.size() + conditions.size());
        joined.conditions.addAll(conditions.subList(0, common));
        joined.conditions.add(condition);
        for (int i = 0; i < stack.size(); i++) {
            joined.stack.add(choose(condition, stack.get(i), other, other.stack.get(i)));
        }
        locals.forEach((slot, value) ->
                joined.locals.put(
                        slot,
                        choose(condition, value, other, other.locals.getOrDefault(slot, value))));
        for (SymbolicState side : List.of(this, other)) {
            side.heap
                    .keySet()
                    .forEach(owner ->
                            joined.heap.computeIfAbsent(
                                    owner, _ -> joinFields(owner, condition, other)));
        }
        return joined;
    }

    private SortedMap<String, Symbol> joinFields(
            Symbol owner, Formula condition, SymbolicState other) {
        SortedMap<String, Symbol> fields = new TreeMap<>(fieldsOf(owner));
        fields.putAll(other.fieldsOf(owner));
        // an object that only one branch has created has no other state
        if (owner.createdClass() == null
                || (heap.containsKey(owner) && other.heap.containsKey(owner))) {
            for (String name : new TreeSet<>(fields.keySet())) {
                Formula field = Formula.of(name);
                fields.put(
                        name,
                        choose(
                                condition,
                                read(owner, name, field),
                                other,
                                other.read(owner, name, field)));
            }
        }
        return fields;
    }

    /// @param other the state that has the second value
    private Symbol choose(Formula condition, Symbol first, SymbolicState other, Symbol second) {
        if (Objects.equals(first, second)) {
            return first;
        }
        Formula one = formulaOf(first);
        Formula two = other.formulaOf(second);
        return one.equals(two) && first.createdClass() == null
                ? first
                : new Symbol(
                        Formula.of("if", condition, one, two),
                        new Symbol.Choice(condition, first, second));
    }
}
