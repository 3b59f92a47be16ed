package dev.quorate.node.json;

import dev.quorate.mapping.TypeGraph;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.ArrayLoadInstruction;
import java.lang.classfile.instruction.ArrayStoreInstruction;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.ConvertInstruction;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewMultiArrayInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.NewPrimitiveArrayInstruction;
import java.lang.classfile.instruction.NewReferenceArrayInstruction;
import java.lang.classfile.instruction.NopInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.classfile.instruction.StackInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.SwitchCase;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.classfile.instruction.ThrowInstruction;
import java.lang.classfile.instruction.TypeCheckInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Symbolic execution of the constructors and accessors of one class, which yields a [Formula] for
/// each value. Unlike a hash of whole methods, it stays the same when the class gains a field or a
/// check: a branch that throws leaves no trace. Unlike a sample, it covers all values.
///
/// Methods of the application are inlined, and loops are unrolled. A method of a library is known
/// only by its name. A call that runs a lambda or other code that is not inlined may change any
/// object, unless that code modifies only what it has created. No code of the application runs.
final class SymbolicExecution {
    private static final int WORK_MAX = 1_000_000;
    private static final int DEPTH_MAX = 8;

    /// The second pass shows how a loop advances.
    private static final int REPEATS_MAX = 2;

    /// Methods of libraries that return their first argument, or an equal value.
    private static final Pattern IDENTITY =
            Pattern.compile(
                    "java/util/(Objects\\.requireNonNull|(List|Set|Map)\\.copyOf"
                            + "|Collections\\.unmodifiable(List|Set|Map))\\(.*"
                            + "|java/lang/(Boolean|Byte|Short|Character|Integer|Long|Float|Double)"
                            + "\\.valueOf\\(.\\).*"
                            + "|java/lang/(Boolean\\.boolean|Integer\\.int|Long\\.long"
                            + "|Double\\.double)Value\\(.*");

    /// The methods that modify their receiver, or their first argument.
    private static final Pattern MODIFIER =
            Pattern.compile(
                    "(?!java/(lang/String\\.|math/|time/)).*\\.((add|remove|retain|put|set"
                            + "|compute|append|insert|delete|offer|poll|update|write)(\\p{Lu}\\w*)?"
                            + "|sort(With|Descending)?|clear|reverse|replace(All)?|merge|fill"
                            + "|shuffle|swap|rotate|push|pop)\\(.*");

    /// The methods that return a part of their receiver.
    private static final Pattern PART =
            Pattern.compile("iterator|listIterator|next|get\\w*|values|entrySet|keySet|subList");

    /// The methods that compare two values: `compare` returns 0 for equal ones, and the others
    /// true.
    private static final Pattern COMPARISON =
            Pattern.compile("equals(-impl0)?|deepEquals|areEqual|compare");

    private static final String MAP_GET = "java/util/Map.get(Ljava/lang/Object;)Ljava/lang/Object;";

    private final MethodBodies bodies;
    private final boolean areInputsDistinct;
    private final SymbolicState heap = new SymbolicState(new AtomicInteger(WORK_MAX));
    private int depth;

    /// Whether no call is inlined.
    private boolean isSingleMethod;

    /// The code is too long, or has an instruction that is not supported.
    static final class Unsupported extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    /// @param areInputsDistinct whether to assume that inputs are not null, and that those with
    ///   different names are not equal
    SymbolicExecution(MethodBodies bodies, boolean areInputsDistinct) {
        this.bodies = bodies;
        this.areInputsDistinct = areInputsDistinct;
    }

    /// The state after the calls so far.
    SymbolicState state() {
        return heap;
    }

    /// Calls a method, whose receiver is the first argument, or a constructor.
    ///
    /// @return null if it always throws
    @Nullable Symbol call(Executable target, List<Symbol> arguments) {
        List<Symbol> all = new ArrayList<>(arguments);
        boolean isConstructor = target instanceof Constructor;
        if (isConstructor) {
            all.addFirst(create(target.getDeclaringClass(), heap));
        }
        Class<?> receiver =
                Modifier.isStatic(target.getModifiers())
                                || Modifier.isPrivate(target.getModifiers())
                        ? null
                        : all.getFirst().createdClass();
        MethodTypeDesc type =
                MethodType.methodType(
                                target instanceof Method method
                                        ? method.getReturnType()
                                        : void.class,
                                target.getParameterTypes())
                        .describeConstable()
                        .orElseThrow(Unsupported::new);
        String name = isConstructor ? "<init>" : target.getName();
        MethodBodies.Body body =
                bodies.find(receiver == null ? target.getDeclaringClass() : receiver, name, type);
        Symbol result =
                body == null
                        ? Symbol.computed(Formula.of(name, formulasOf(all, heap)))
                        : inline(body, type, all, heap);
        return result != null && isConstructor ? all.getFirst() : result;
    }

    private @Nullable Symbol inline(
            MethodBodies.Body body,
            MethodTypeDesc type,
            List<Symbol> arguments,
            SymbolicState caller) {
        SymbolicState start = caller.enter();
        int receivers = arguments.size() - type.parameterCount();
        for (int i = 0, slot = 0; i < arguments.size(); i++) {
            start.locals.put(slot, arguments.get(i));
            slot += i < receivers ? 1 : TypeKind.from(type.parameterType(i - receivers)).slotSize();
        }
        depth++;
        SymbolicState end;
        try {
            end = new Run(body).from(start);
        } catch (IndexOutOfBoundsException | NoSuchElementException | IllegalArgumentException _) {
            throw new Unsupported(); // unusual bytecode must not keep a program from starting
        }
        depth--;
        if (end == null) {
            return null;
        }
        caller.resume(end);
        return end.pop();
    }

    private Formula formulaOf(Instruction operation) {
        return isSingleMethod
                ? Formula.of(operation.toString())
                : bodies.formulaOf(operation, this::writes);
    }

    private Symbol create(Class<?> type, SymbolicState state) {
        return state.create(
                type, isSingleMethod ? Formula.of("new") : bodies.formulaOfNew(type, this::writes));
    }

    /// Whether the method's own instructions modify an object that it has not created. The caller
    /// also asks for each method that this one uses.
    private boolean writes(MethodModel method) {
        return bodies.writers.computeIfAbsent(
                method,
                _ ->
                        new SymbolicExecution(bodies, /* areInputsDistinct= */ false)
                                .hasSideEffects(method));
    }

    private boolean hasSideEffects(MethodModel method) {
        isSingleMethod = true;
        MethodTypeDesc type = method.methodTypeSymbol();
        List<Symbol> arguments = new ArrayList<>();
        if (!method.flags().has(AccessFlag.STATIC)) {
            arguments.add(
                    method.methodName().equalsString("<init>")
                            ? create(Object.class, heap)
                            : Symbol.input(""));
        }
        type.parameterList().forEach(_ -> arguments.add(Symbol.input("" + arguments.size())));
        try {
            inline(MethodBodies.bodyOf(method), type, arguments, heap);
            return heap.hasSideEffects();
        } catch (Unsupported _) {
            return true;
        }
    }

    /// An object of the examined class counts without its fields, since it may gain some.
    private List<Formula> formulasOf(List<Symbol> values, SymbolicState state) {
        return values.stream()
                .map(one -> bodies.isRoot(one.createdClass()) ? one.formula : state.formulaOf(one))
                .toList();
    }

    private Formula formulaOf(Instruction operation, List<Symbol> operands, SymbolicState state) {
        List<Formula> all = new ArrayList<>(formulasOf(operands, state));
        all.add(formulaOf(operation));
        return Formula.of("", all);
    }

    private static boolean isModifier(DirectMethodHandleDesc method) {
        String owner = method.owner().descriptorString().replaceAll("^L|;$", "");
        return MODIFIER.matcher(owner + "." + method.methodName() + "(").matches();
    }

    /// Null if it is not known.
    private @Nullable Boolean areEqual(Symbol one, Symbol other, SymbolicState state) {
        if (one.equals(other)) {
            return true;
        }
        if (one.source instanceof Symbol.Constant && other.source instanceof Symbol.Constant) {
            return one.formula.equals(other.formula);
        }
        if (!areInputsDistinct) {
            return null;
        }
        if (bodies.isRoot(one.createdClass()) && bodies.isRoot(other.createdClass())) {
            return false;
        }
        Formula first = state.formulaOf(one);
        if (first.equals(state.formulaOf(other)) && !first.has(Formula.Trait.OPAQUE)) {
            return true;
        }
        return (one.source instanceof Symbol.Input && other.source instanceof Symbol.Input)
                ? Boolean.FALSE
                : null;
    }

    private @Nullable Boolean isNull(Symbol value) {
        return switch (value.source) {
            case Symbol.Constant _ -> value.equals(Symbol.ZERO);
            case Symbol.Created _ -> false;
            case Symbol.Input _ when areInputsDistinct -> false;
            default -> null;
        };
    }

    /// One call of a method. It always continues the branch at the lowest position, so that all
    /// branches that reach an instruction have joined before it runs.
    private final class Run {
        private final MethodBodies.Body body;
        private final TreeMap<Integer, SymbolicState> waiting = new TreeMap<>();
        private final Map<Integer, Integer> repeats = new HashMap<>();
        private @Nullable SymbolicState returned;
        private SymbolicState state = heap;
        private int at;

        Run(MethodBodies.Body body) {
            this.body = body;
        }

        /// The state after the method, with only the result on its stack; null if it always throws.
        @Nullable SymbolicState from(SymbolicState start) {
            waiting.put(0, start);
            while (!waiting.isEmpty()) {
                heap.spend(1);
                at = waiting.firstKey();
                state = Objects.requireNonNull(waiting.remove(at));
                for (ExceptionCatch handler : body.handlers()) {
                    if (body.positionOf(handler.tryStart()) == at) {
                        SymbolicState caught = state.fork(Formula.of("catch"));
                        caught.stack.clear();
                        caught.stack.add(Symbol.computed(Formula.of("exception")));
                        jump(handler.handler(), caught);
                    }
                }
                CodeElement next = body.code().get(at);
                if (!(next instanceof Instruction instruction) || continuesAfter(instruction)) {
                    waiting.merge(at + 1, state, SymbolicState::join);
                }
            }
            return returned;
        }

        private void jump(Label target, SymbolicState branch) {
            int position = body.positionOf(target);
            if (position > at || repeats.merge(at, 1, Integer::sum) <= REPEATS_MAX) {
                waiting.merge(position, branch, SymbolicState::join);
            }
        }

        private boolean continuesAfter(Instruction instruction) {
            return switch (instruction) {
                case BranchInstruction branch -> branch(branch);
                case LookupSwitchInstruction choice ->
                        select(choice.cases(), choice.defaultTarget());
                case TableSwitchInstruction choice ->
                        select(choice.cases(), choice.defaultTarget());
                case ThrowInstruction _ -> false;
                case ReturnInstruction end -> {
                    Symbol result = end.typeKind() == TypeKind.VOID ? Symbol.ZERO : state.pop();
                    state.stack.clear();
                    state.locals.clear();
                    state.stack.add(result);
                    returned = returned == null ? state : returned.join(state);
                    yield false;
                }
                case InvokeInstruction call -> {
                    Symbol result = invoke(call);
                    if (result != null) {
                        state.push(result, TypeKind.from(call.typeSymbol().returnType()));
                    }
                    yield result != null;
                }
                default -> {
                    execute(instruction);
                    yield true;
                }
            };
        }

        private boolean branch(BranchInstruction branch) {
            String name = branch.opcode().name();
            if (name.startsWith("GOTO")) {
                jump(branch.target(), state);
                return false;
            }
            Symbol second = name.startsWith("IF_") ? state.pop() : Symbol.ZERO;
            Symbol first = state.pop();
            Boolean isSame =
                    name.endsWith("NULL")
                            ? isNull(first)
                            : (name.endsWith("EQ") || name.endsWith("NE"))
                                    ? areEqual(first, second, state)
                                    : null;
            if (isSame == null) {
                Formula condition = formulaOf(branch, List.of(first, second), state);
                jump(branch.target(), state.fork(condition));
                state = state.fork(Formula.of("not", condition));
                return true;
            }
            boolean jumps = isSame == (name.endsWith("EQ") || name.equals("IFNULL"));
            if (jumps) {
                jump(branch.target(), state);
            }
            return !jumps;
        }

        private boolean select(List<SwitchCase> cases, Label otherwise) {
            Formula value = state.formulaOf(state.pop());
            for (SwitchCase one : cases) {
                jump(one.target(), state.fork(Formula.of("case " + one.caseValue(), value)));
            }
            jump(otherwise, state.fork(Formula.of("default", value)));
            return false;
        }

        private void execute(Instruction instruction) {
            switch (instruction) {
                case LoadInstruction load -> state.push(local(load.slot()), load.typeKind());
                case StoreInstruction store ->
                        state.locals.put(store.slot(), state.pop(store.typeKind()));
                case IncrementInstruction step ->
                        state.locals.put(step.slot(), computed(step, local(step.slot())));
                case ConstantInstruction constant ->
                        state.push(constantOf(constant), constant.typeKind());
                case StackInstruction move -> move(move.opcode());
                case FieldInstruction field -> access(field);
                case OperatorInstruction operator -> operate(operator);
                case ConvertInstruction cast -> {
                    Symbol value = state.pop(cast.fromType());
                    state.push(
                            cast.opcode() == Opcode.I2L ? value : computed(cast, value),
                            cast.toType());
                }
                case ArrayLoadInstruction load -> {
                    Symbol index = state.pop();
                    state.push(partOf(load, List.of(state.pop(), index)), load.typeKind());
                }
                case ArrayStoreInstruction store -> {
                    Symbol change = computed(store, state.pop(store.typeKind()), state.pop());
                    state.change(state.pop(), change.formula);
                }
                case NewObjectInstruction object ->
                        state.stack.add(create(bodies.load(object.className().asSymbol()), state));
                case NewPrimitiveArrayInstruction _, NewReferenceArrayInstruction _ ->
                        state.stack.add(
                                new Symbol(
                                        computed(instruction, state.pop()).formula,
                                        new Symbol.NewArray()));
                case NewMultiArrayInstruction array -> {
                    Symbol[] sizes = new Symbol[array.dimensions()];
                    Arrays.setAll(sizes, _ -> state.pop());
                    state.stack.add(computed(array, sizes));
                }
                case TypeCheckInstruction test when test.opcode() == Opcode.INSTANCEOF ->
                        state.stack.add(isInstance(state.pop(), test.type().asSymbol()));
                case InvokeDynamicInstruction call ->
                        state.push(link(call), TypeKind.from(call.typeSymbol().returnType()));
                case MonitorInstruction _ -> state.pop();
                case TypeCheckInstruction _, NopInstruction _ -> {}
                default -> throw new Unsupported();
            }
        }

        private Symbol local(int slot) {
            return state.locals.getOrDefault(slot, Symbol.ZERO);
        }

        private Symbol computed(Instruction operation, Symbol... operands) {
            return Symbol.computed(formulaOf(operation, List.of(operands), state));
        }

        /// A result whose changes also change the first operand.
        private Symbol partOf(Instruction operation, List<Symbol> operands) {
            return new Symbol(
                    formulaOf(operation, operands, state),
                    new Symbol.Computed(List.of(operands.getFirst())));
        }

        private Symbol constantOf(ConstantInstruction constant) {
            return switch (constant.constantValue()) {
                case Number number -> Symbol.constant(number);
                case String text -> Symbol.constant(text);
                case ClassDesc type -> classOf(type.displayName());
                default ->
                        constant.opcode() == Opcode.ACONST_NULL ? Symbol.ZERO : computed(constant);
            };
        }

        private Symbol classOf(String name) {
            return Symbol.constant("class " + name.replaceFirst(".*[.$]", ""));
        }

        private Symbol isInstance(Symbol value, ClassDesc type) {
            Class<?> known = value.createdClass();
            return known != null
                    ? Symbol.of(!type.isArray() && bodies.load(type).isAssignableFrom(known))
                    : Symbol.computed(
                            Formula.of(
                                    "instanceof",
                                    state.formulaOf(value),
                                    classOf(type.displayName()).formula));
        }

        private void move(Opcode opcode) {
            List<Symbol> stack = state.stack;
            int size = stack.size();
            String name = opcode.name();
            int count = name.startsWith("2", "DUP".length()) ? 2 : 1;
            if (opcode == Opcode.SWAP) {
                Collections.swap(stack, size - 1, size - 2);
            } else if (name.startsWith("POP")) {
                stack.subList(size - count, size).clear();
            } else {
                int skipped = name.endsWith("_X2") ? 2 : name.endsWith("_X1") ? 1 : 0;
                stack.addAll(
                        size - count - skipped, List.copyOf(stack.subList(size - count, size)));
            }
        }

        private void access(FieldInstruction field) {
            TypeKind kind = TypeKind.from(field.typeSymbol());
            String name = field.name().stringValue();
            switch (field.opcode()) {
                case GETSTATIC -> state.push(computed(field), kind);
                case PUTSTATIC -> state.pop(kind);
                case GETFIELD -> state.push(state.read(state.pop(), name, formulaOf(field)), kind);
                default -> {
                    Symbol value = state.pop(kind);
                    state.write(state.pop(), name, value);
                }
            }
        }

        private void operate(OperatorInstruction operator) {
            String name = operator.opcode().name();
            TypeKind kind = operator.typeKind();
            if (name.endsWith("NEG") || operator.opcode() == Opcode.ARRAYLENGTH) {
                state.push(computed(operator, state.pop(kind)), kind);
                return;
            }
            Symbol second = state.pop(name.contains("SH") ? TypeKind.INT : kind);
            Symbol first = state.pop(kind);
            Integer mask = first.integer();
            Integer bit = second.integer();
            if (name.contains("CMP")) {
                // of two different constants, the order matters as well
                Boolean isSame = areEqual(first, second, state);
                state.stack.add(
                        isSame == null || (!isSame && !areInputsDistinct)
                                ? computed(operator, first, second)
                                : Symbol.of(!isSame));
            } else if (operator.opcode() == Opcode.IAND && mask != null && bit != null) {
                state.stack.add(Symbol.constant(mask & bit)); // selects the defaults of Kotlin
            } else {
                state.push(computed(operator, first, second), kind);
            }
        }

        private List<Symbol> popArguments(MethodTypeDesc type) {
            List<Symbol> arguments = new ArrayList<>();
            for (ClassDesc parameter : type.parameterList().reversed()) {
                arguments.addFirst(state.pop(TypeKind.from(parameter)));
            }
            return arguments;
        }

        /// Null if the method always throws.
        private @Nullable Symbol invoke(InvokeInstruction call) {
            List<Symbol> arguments = popArguments(call.typeSymbol());
            if (call.opcode() != Opcode.INVOKESTATIC) {
                arguments.addFirst(state.pop());
            }
            String name = call.name().stringValue();
            Class<?> receiver = arguments.isEmpty() ? null : arguments.getFirst().createdClass();
            MethodBodies.Body target =
                    depth < DEPTH_MAX && !isSingleMethod ? bodies.find(call, receiver) : null;
            if (areInputsDistinct
                    && arguments.size() == 2
                    && COMPARISON.matcher(name).matches()
                    && (target == null || (name.equals("equals") && receiver == null))) {
                Boolean isSame = areEqual(arguments.getFirst(), arguments.getLast(), state);
                if (isSame != null) {
                    return Symbol.of(isSame != name.equals("compare"));
                }
            }
            if (target != null) {
                return inline(target, call.typeSymbol(), arguments, state);
            }
            if (name.equals("getClass") && receiver != null) {
                return classOf(receiver.getName());
            }
            return name.startsWith("throw") && call.owner().asInternalName().startsWith("kotlin/")
                    ? null
                    : invokeByName(call, arguments);
        }

        private Symbol invokeByName(InvokeInstruction call, List<Symbol> arguments) {
            String name = call.name().stringValue();
            String method = call.owner().asInternalName() + "." + name + call.type().stringValue();
            if (IDENTITY.matcher(method).matches()) {
                return arguments.getFirst();
            }
            Formula formula = formulaOf(call, arguments, state);
            if (method.matches("java/lang/(Object|Record)\\.<init>.*")) {
                return Symbol.computed(formula);
            }
            if (formula.has(Formula.Trait.WRITES)) {
                state.changeAny(formula);
            }
            if (arguments.isEmpty()) {
                return Symbol.computed(formula);
            }
            if (name.equals("arraycopy")) {
                state.change(arguments.get(2), formula);
            } else if (name.equals("<init>") || MODIFIER.matcher(method).matches()) {
                state.change(arguments.getFirst(), formula);
                state.hold(
                        arguments.getFirst(),
                        name.equals("put") || arguments.size() == 1
                                ? arguments.getLast()
                                : Symbol.computed(formula));
            }
            if (method.equals(MAP_GET) && state.holdsOnlyNew(arguments.getFirst())) {
                return new Symbol(formula, new Symbol.NewPart(arguments.getFirst()));
            }
            if (name.equals("append")) {
                return arguments.getFirst();
            }
            return PART.matcher(name).matches()
                    ? new Symbol(formula, new Symbol.Computed(List.of(arguments.getFirst())))
                    : Symbol.computed(formula);
        }

        /// A lambda, a concatenation, or a method that the JDK generates for a record.
        private Symbol link(InvokeDynamicInstruction call) {
            List<Symbol> arguments = popArguments(call.typeSymbol());
            String factory = call.bootstrapMethod().owner().displayName();
            Class<?> type = arguments.isEmpty() ? null : arguments.getFirst().createdClass();
            if (!factory.equals("ObjectMethods") || type == null) {
                boolean isModifier =
                        call.bootstrapArgs().stream()
                                .anyMatch(one ->
                                        one instanceof DirectMethodHandleDesc target
                                                && isModifier(target));
                return Symbol.computed(
                        formulaOf(call, arguments, state).with(Formula.Trait.WRITES, isModifier));
            }
            if (!call.name().equalsString("equals")) {
                return Symbol.computed(
                        Formula.of(
                                call.name().stringValue(), state.formulaOf(arguments.getFirst())));
            }
            List<Formula> open = new ArrayList<>();
            for (Field field : TypeGraph.fieldsOf(type)) {
                Formula name = Formula.of(field.getName());
                Symbol one = state.read(arguments.getFirst(), field.getName(), name);
                Symbol other = state.read(arguments.getLast(), field.getName(), name);
                Boolean isSame = areEqual(one, other, state);
                if (isSame == null) {
                    open.add(Formula.of("equals", state.formulaOf(one), state.formulaOf(other)));
                } else if (!isSame) {
                    return Symbol.ZERO;
                }
            }
            return open.isEmpty() ? Symbol.ONE : Symbol.computed(Formula.of("and", open));
        }
    }
}
