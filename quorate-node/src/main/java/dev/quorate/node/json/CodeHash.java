package dev.quorate.node.json;

import dev.quorate.mapping.TypeGraph;
import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.IncrementInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.LookupSwitchInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/// Hashes the bytecode that writes or reads JSON, with all methods that it uses in the same jar or
/// directory. Line numbers, packages and enclosing classes do not count, so code that was only
/// moved keeps its hash.
final class CodeHash {
    /// Further methods are not followed.
    private static final int METHODS_MAX = 2_000;

    private static final Pattern VARYING =
            Pattern.compile(
                    "call (now|currentTimeMillis|nanoTime|random|randomUUID|next(Int|Long|Double|Boolean)|getenv|getProperty);");

    private final Class<?> root;
    private final Map<Class<?>, Optional<ClassModel>> models = new HashMap<>();
    private final Set<Used> reached = new HashSet<>();
    private final Queue<Used> unread = new ArrayDeque<>();
    private final List<String> bodies = new ArrayList<>();

    /// All methods of a class with one name.
    private record Used(Class<?> owner, String name) {}

    private CodeHash(Class<?> root) {
        this.root = root;
    }

    /// All methods of a class and its superclasses. Jackson's own code does not count.
    static CodeHash of(Class<?> type) {
        return of(type, _ -> true);
    }

    /// Some of these methods.
    static CodeHash of(Class<?> type, Predicate<String> isRoot) {
        CodeHash code = new CodeHash(type);
        for (Class<?> own = type; own != null && !isLibrary(own); own = own.getSuperclass()) {
            for (MethodModel method : code.methodsOf(own)) {
                if (isRoot.test(method.methodName().stringValue())) {
                    code.reach(own, method.methodName().stringValue());
                }
            }
        }
        return code.complete();
    }

    /// The default of a parameter of a Kotlin constructor; empty if it has none. A further
    /// constructor computes the defaults, each behind a test of one bit of a mask.
    ///
    /// @param names of all parameters in the JSON, since a default may use the others
    static CodeHash ofDefault(Class<?> owner, int parameter, List<String> names) {
        CodeHash code = new CodeHash(owner);
        for (MethodModel method : code.methodsOf(owner)) {
            if (code.isEmpty()
                    && method.methodName().equalsString("<init>")
                    && method.methodType()
                            .stringValue()
                            .endsWith("ILkotlin/jvm/internal/DefaultConstructorMarker;)V")) {
                Map<Integer, String> slots = new HashMap<>();
                List<ClassDesc> types = method.methodTypeSymbol().parameterList();
                for (int i = 0, slot = 1; i < Math.min(names.size(), types.size()); i++) {
                    slots.put(slot, names.get(i));
                    slot += TypeKind.from(types.get(i)).slotSize();
                }
                List<CodeElement> part =
                        defaultIn(method.code().orElseThrow().elementList(), parameter);
                if (!part.isEmpty()) {
                    code.bodies.add(code.textOf(part, slot -> slots.getOrDefault(slot, "")));
                }
            }
        }
        return code.complete();
    }

    private static List<CodeElement> defaultIn(List<CodeElement> code, int parameter) {
        int skipped = parameter / Integer.SIZE; // each mask has the same bits
        for (int at = 0; at + 2 < code.size(); at++) {
            if (code.get(at) instanceof ConstantInstruction bit
                    && bit.constantValue().equals(1 << parameter)
                    && code.get(at + 1) instanceof Instruction test
                    && test.opcode() == Opcode.IAND
                    && code.get(at + 2) instanceof BranchInstruction end
                    && skipped-- == 0) {
                return code.stream()
                        .skip(at + 3L)
                        .takeWhile(one ->
                                !(one instanceof LabelTarget target
                                        && target.label().equals(end.target())))
                        .toList();
            }
        }
        return List.of();
    }

    /// Whether a class is of the JDK, of Jackson or of the mapping itself.
    static boolean isLibrary(Class<?> type) {
        return TypeGraph.isOfJdk(type)
                || type.getName()
                        .matches(
                                "(com\\.fasterxml\\.jackson|dev\\.quorate\\.mapping|kotlinx?)\\..*")
                || (type.getPackageName().equals(CodeHash.class.getPackageName())
                        && Objects.equals(
                                type.getProtectionDomain(), CodeHash.class.getProtectionDomain()));
    }

    boolean isEmpty() {
        return bodies.isEmpty();
    }

    /// Whether the code reads a clock, random numbers or the environment.
    boolean varies() {
        return bodies.stream().anyMatch(one -> VARYING.matcher(one).find());
    }

    /// The hash in hexadecimal digits; empty without code.
    @Override
    public String toString() {
        return isEmpty()
                ? ""
                : Integer.toHexString(
                        (int) Hash64.of(Bytes.utf8(bodies.stream().sorted().toList().toString())));
    }

    private List<MethodModel> methodsOf(Class<?> type) {
        return models.computeIfAbsent(
                        type,
                        _ ->
                                Optional.of(TypeGraph.classFileOf(type))
                                        .filter(file -> file.length > 0)
                                        .map(ClassFile.of()::parse))
                .map(ClassModel::methods)
                .orElse(List.of());
    }

    private void reach(Class<?> owner, String method) {
        if (reached.size() < METHODS_MAX && reached.add(new Used(owner, method))) {
            unread.add(new Used(owner, method));
        }
    }

    /// A further constant changes the static initializer of an enum, but not the others' meaning.
    private void reach(ClassDesc owner, String method) {
        try {
            for (Class<?> own =
                            owner.isArray()
                                    ? null
                                    : Class.forName(
                                            owner.descriptorString()
                                                    .replaceAll("^L|;$", "")
                                                    .replace('/', '.'),
                                            false,
                                            root.getClassLoader());
                    own != null
                            && !isLibrary(own)
                            && Objects.equals(own.getProtectionDomain(), root.getProtectionDomain())
                            && !(own.isEnum() && method.startsWith("<"));
                    own = method.startsWith("<") ? null : own.getSuperclass()) {
                reach(own, method);
            }
        } catch (ClassNotFoundException | LinkageError _) {
            // code that cannot run decides nothing
        }
    }

    private CodeHash complete() {
        for (Used next = unread.poll(); next != null; next = unread.poll()) {
            for (MethodModel method : methodsOf(next.owner())) {
                if (method.methodName().equalsString(next.name())) {
                    method.code()
                            .ifPresent(code ->
                                    bodies.add(textOf(code.elementList(), String::valueOf)));
                }
            }
        }
        return this;
    }

    /// @param variables names the local variables by their slots
    private String textOf(List<CodeElement> code, IntFunction<String> variables) {
        StringBuilder text = new StringBuilder();
        Map<Label, Integer> targets = new HashMap<>();
        for (CodeElement element : code) {
            switch (element) {
                case LoadInstruction load ->
                        text.append("load ").append(variables.apply(load.slot())).append(';');
                case StoreInstruction store ->
                        text.append("store ").append(variables.apply(store.slot())).append(';');
                case Instruction other -> text.append(textOf(other, targets)).append(';');
                default -> {}
            }
        }
        return text.toString();
    }

    private String textOf(Instruction instruction, Map<Label, Integer> targets) {
        return switch (instruction) {
            case ConstantInstruction constant -> textOf(constant.constantValue());
            case FieldInstruction field -> {
                if (field.opcode() == Opcode.GETSTATIC) {
                    reach(field.owner().asSymbol(), "<clinit>");
                }
                yield field.opcode() + field.name().stringValue();
            }
            case InvokeInstruction call -> {
                reach(call.owner().asSymbol(), call.name().stringValue());
                yield "call " + call.name().stringValue();
            }
            case InvokeDynamicInstruction call ->
                    call.bootstrapArgs().stream().map(this::textOf).toList().toString();
            case BranchInstruction branch ->
                    branch.opcode()
                            + " "
                            + targets.computeIfAbsent(branch.target(), _ -> targets.size());
            case IncrementInstruction increment -> "add " + increment.constant();
            case LookupSwitchInstruction choice ->
                    choice.cases().stream().map(one -> one.caseValue()).toList().toString();
            case TableSwitchInstruction choice ->
                    choice.cases().stream().map(one -> one.caseValue()).toList().toString();
            default -> instruction.opcode().name();
        };
    }

    private String textOf(Object constant) {
        return switch (constant) {
            case DirectMethodHandleDesc handle -> {
                reach(handle.owner(), handle.methodName());
                yield handle.methodName().contains("lambda$") ? "a lambda" : handle.methodName();
            }
            case ClassDesc named -> named.displayName().replaceFirst(".*\\$", "");
            case String text -> text;
            case Number number -> number.toString();
            default -> "";
        };
    }
}
