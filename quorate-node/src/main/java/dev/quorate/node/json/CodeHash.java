package dev.quorate.node.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.quorate.mapping.MappingRules;
import dev.quorate.mapping.TypeGraph;
import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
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
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.StoreInstruction;
import java.lang.classfile.instruction.TableSwitchInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.ZoneId;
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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Hashes the bytecode that writes or reads JSON, with all methods that it uses in the same jar or
/// directory. Line numbers, packages and enclosing classes do not count, so code that was only
/// moved keeps its hash.
final class CodeHash {
    /// Further methods are not followed.
    private static final int METHODS_MAX = 2_000;

    private static final Pattern VARYING =
            Pattern.compile(
                    "call (now|currentTimeMillis|nanoTime|random|randomUUID|next(Int|Long|Double|Boolean));");

    private static final Pattern COMPARING =
            Pattern.compile("call (compareTo|rangeTo|range|compareValues|(max|min|sort)\\w*);");

    /// These convert times differently on a machine in another zone.
    private static final Pattern IN_SYSTEM_ZONE =
            Pattern.compile(
                    "java/(time/ZoneId\\.systemDefault|util/TimeZone\\.getDefault|util/Calendar\\.getInstance"
                        + "|text/SimpleDateFormat\\.<init>|sql/(Timestamp|Date)\\.(toLocal\\w+|valueOf))");

    /// Further calls whose results differ between two moments, or two machines.
    private static final Pattern SURROUNDINGS =
            Pattern.compile(
                    "java/(time/(Clock|InstantSource)\\.(instant|millis)\\(|time/ZoneId\\.systemDefault\\(|util/Date\\.<init>\\(\\)|util/Calendar\\.getInstance\\(|util/TimeZone\\.getDefault\\()");

    private final Class<?> root;
    private final Map<Class<?>, Optional<ClassModel>> models;
    private final Set<Used> reached = new HashSet<>();
    private final Queue<Used> unread = new ArrayDeque<>();
    private final List<String> bodies = new ArrayList<>();
    private final List<MethodModel> methods = new ArrayList<>();
    private final Set<String> fields = new HashSet<>();

    private final Set<Class<?>> enums = new HashSet<>();

    /// The enums of which the code names a constant. They count only if the code compares.
    private final Set<Class<?>> namedEnums = new HashSet<>();

    private final Map<Class<?>, List<Class<?>>> subclasses;
    private boolean usesParameters;
    private boolean readsSurroundings;
    private final ConfigurationReads configuration = new ConfigurationReads();

    /// The methods of a class with one name, or the initializer of a static field.
    ///
    /// @param descriptor empty for all of these methods, and for a field
    private record Used(Class<?> owner, String name, String descriptor, boolean isField) {}

    private CodeHash(Class<?> root) {
        this.root = root;
        models = new HashMap<>();
        subclasses = new HashMap<>();
    }

    private CodeHash(CodeHash other) {
        root = other.root;
        models = other.models;
        subclasses = other.subclasses;
    }

    /// One instruction with the code that it uses. It shares the parsed classes with this hash.
    CodeHash ofInstruction(Instruction instruction) {
        CodeHash code = new CodeHash(this);
        code.bodies.add(code.textOf(List.of(instruction), String::valueOf));
        return code.complete();
    }

    /// The methods through which a library can call an object of this class.
    CodeHash ofCallbacks(Class<?> type) {
        CodeHash code = new CodeHash(this);
        code.reachCallbacks(type);
        return code.complete();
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
                    code.reach(
                            new Used(
                                    own,
                                    method.methodName().stringValue(),
                                    "",
                                    /* isField= */ false));
                }
            }
        }
        return code.complete();
    }

    /// The default of a parameter of a Kotlin constructor or factory; empty if it has none. A
    /// further method computes the defaults, each behind a test of one bit of a mask.
    ///
    /// @param names of all parameters in the JSON, since a default may use the others
    static CodeHash ofDefault(AnnotatedParameter parameter, List<String> names) {
        Class<?> owner = parameter.getDeclaringClass();
        CodeHash code = new CodeHash(owner);
        boolean isFactory = parameter.getOwner() instanceof AnnotatedMethod;
        List<MethodModel> candidates =
                isFactory
                        ? Stream.of(owner.getDeclaredClasses())
                                .flatMap(companion -> code.methodsOf(companion).stream())
                                .filter(one ->
                                        one.methodName()
                                                .equalsString(
                                                        parameter.getOwner().getName()
                                                                + "$default"))
                                .toList()
                        : code.methodsOf(owner).stream()
                                .filter(one ->
                                        one.methodName().equalsString("<init>")
                                                && one.methodType()
                                                        .stringValue()
                                                        .endsWith(
                                                                "ILkotlin/jvm/internal/DefaultConstructorMarker;)V"))
                                .toList();
        for (MethodModel method : candidates) {
            Map<Integer, String> slots = new HashMap<>();
            // the first slot has the object, or the companion
            List<ClassDesc> types =
                    method.methodTypeSymbol().parameterList().stream()
                            .skip(isFactory ? 1 : 0)
                            .toList();
            for (int i = 0, slot = 1; i < Math.min(names.size(), types.size()); i++) {
                slots.put(slot, names.get(i));
                slot += TypeKind.from(types.get(i)).slotSize();
            }
            List<CodeElement> part =
                    defaultIn(method.code().orElseThrow().elementList(), parameter.getIndex());
            if (code.isEmpty() && !part.isEmpty()) {
                code.usesParameters =
                        part.stream()
                                .anyMatch(one ->
                                        one instanceof LoadInstruction load
                                                && slots.containsKey(load.slot()));

                code.bodies.add(code.textOf(part, slot -> slots.getOrDefault(slot, "")));
                for (CodeElement one : part) {
                    if (one instanceof LoadInstruction load && slots.containsKey(load.slot())) {
                        code.reachOrders(
                                parameter
                                        .getOwner()
                                        .getParameterType(names.indexOf(slots.get(load.slot()))));
                    }
                }
            }
        }
        return code.complete();
    }

    /// A library may compare the values that a default is derived from, as `maxOrNull` does.
    private void reachOrders(@Nullable JavaType type) {
        if (type == null) {
            return;
        }
        if (type.isEnumType()) {
            namedEnums.add(type.getRawClass());
        } else if (isFollowed(type.getRawClass())) {
            reachCallbacks(type.getRawClass());
        }
        reachOrders(type.getContentType());
        reachOrders(type.getKeyType());
    }

    /// No sample shows all results of a derived default. So all code counts that fills the objects
    /// which it reads.
    private void reachInitializers(Class<?> type) {
        for (Class<?> one :
                Stream.concat(
                                Stream.of(type),
                                Stream.of(
                                        type.isSealed()
                                                ? type.getPermittedSubclasses()
                                                : new Class<?>[0]))
                        .toList()) {
            if (MappingRules.singletonField(one) != null) {
                reach(new Used(one, "<clinit>", "", /* isField= */ false));
            } else if (!one.equals(type)) {
                reachInitializers(one);
            }
        }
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

    /// The methods that are in the hash, without static initializers.
    List<MethodModel> methods() {
        return methods;
    }

    /// Whether the code reads an instance field with this name.
    boolean reads(String field) {
        return fields.contains(field);
    }

    /// Whether a default depends on other parameters, so that one sample does not show it.
    boolean usesParameters() {
        return usesParameters;
    }

    /// Whether the code reads a clock or random numbers.
    boolean varies() {
        return bodies.stream().anyMatch(one -> VARYING.matcher(one).find());
    }

    /// Like [#varies], also for an injected clock and the zone of the machine.
    boolean dependsOnSurroundings() {
        return readsSurroundings || varies();
    }

    /// See [ConfigurationReads#describe].
    String configuration() {
        return configuration.describe(root);
    }

    /// The hash in hexadecimal digits; empty without code.
    @Override
    public String toString() {
        return isEmpty()
                ? ""
                : Integer.toHexString(
                        (int) Hash64.of(Bytes.utf8(bodies.stream().sorted().toList().toString())));
    }

    List<MethodModel> methodsOf(Class<?> type) {
        return models.computeIfAbsent(
                        type,
                        _ ->
                                Optional.of(TypeGraph.classFileOf(type))
                                        .filter(file -> file.length > 0)
                                        .map(ClassFile.of()::parse))
                .map(ClassModel::methods)
                .orElse(List.of());
    }

    private void reach(Used next) {
        if (reached.size() < METHODS_MAX && reached.add(next)) {
            unread.add(next);
        }
    }

    boolean isFollowed(@Nullable Class<?> type) {
        return type != null
                && !isLibrary(type)
                && Objects.equals(type.getProtectionDomain(), root.getProtectionDomain());
    }

    /// Null unless its code is followed.
    private @Nullable Class<?> load(ClassDesc type) {
        try {
            Class<?> found =
                    type.isArray()
                            ? null
                            : Class.forName(
                                    type.descriptorString()
                                            .replaceAll("^L|;$", "")
                                            .replace('/', '.'),
                                    /* initialize= */ false,
                                    root.getClassLoader());
            return isFollowed(found) ? found : null;
        } catch (ClassNotFoundException | LinkageError _) {
            return null; // code that cannot run decides nothing
        }
    }

    /// A call may run the method of a superclass or a subclass. Later subclasses have no stored
    /// values yet.
    private void reachMethod(ClassDesc type, String name, String descriptor) {
        Class<?> owner = load(type);
        if (owner == null) {
            return;
        }
        if (owner.isEnum()) {
            enums.add(owner);
            if (name.matches("values|valueOf|getEntries")) {
                if (usesParameters && !name.equals("valueOf")) {
                    bodies.add(
                            Stream.of(owner.getEnumConstants())
                                    .map(one -> ((Enum<?>) one).name())
                                    .toList()
                                    .toString());
                }
                return;
            }
        }
        if (name.equals("<init>")) {
            reach(new Used(owner, name, descriptor, /* isField= */ false));
            reachCallbacks(owner);
            if (owner.isAnonymousClass()) {
                methodsOf(owner)
                        .forEach(one ->
                                reach(
                                        new Used(
                                                owner,
                                                one.methodName().stringValue(),
                                                "",
                                                /* isField= */ false)));
            }
            return;
        }
        for (Class<?> own = owner; own != null && isFollowed(own); own = own.getSuperclass()) {
            reach(new Used(own, name, descriptor, /* isField= */ false));
        }
        if (Modifier.isAbstract(owner.getModifiers())) {
            (owner.isSealed()
                            ? List.of(owner.getPermittedSubclasses())
                            : subclasses.computeIfAbsent(owner, Subclasses::of))
                    .stream()
                            .filter(one -> SinceVersions.ofClass(one) == 1)
                            .forEach(one ->
                                    reach(new Used(one, name, descriptor, /* isField= */ false)));
        }
    }

    /// Reaches the methods that override those of a library. Those of `Object` change with each new
    /// field, and have facts of their own.
    private void reachCallbacks(Class<?> type) {
        Set<String> names = new HashSet<>();
        collectLibraryMethods(type, names);
        names.removeAll(List.of("equals", "hashCode", "toString"));
        for (Class<?> own = type; own != null && isFollowed(own); own = own.getSuperclass()) {
            for (String name : names) {
                reach(new Used(own, name, "", /* isField= */ false));
            }
        }
    }

    private void collectLibraryMethods(@Nullable Class<?> type, Set<String> names) {
        if (type == null || type == Object.class || type == Enum.class) {
            return;
        }
        if (!isFollowed(type)) {
            methodsOf(type).forEach(one -> names.add(one.methodName().stringValue()));
            names.removeIf(name -> name.startsWith("<"));
        }
        collectLibraryMethods(type.getSuperclass(), names);
        for (Class<?> other : type.getInterfaces()) {
            collectLibraryMethods(other, names);
        }
    }

    private CodeHash complete() {
        for (Used next = unread.poll(); next != null; next = unread.poll()) {
            read(next);
        }
        String values = configuration();
        if (!values.isEmpty()) {
            bodies.add(values);
        }
        boolean hasPositions =
                bodies.stream()
                        .anyMatch(one ->
                                one.contains("call ordinal;")
                                        && !one.contains("$EnumSwitchMapping")
                                        && !one.contains("$SwitchMap"));
        boolean compares = bodies.stream().anyMatch(one -> COMPARING.matcher(one).find());
        enums.forEach(type -> bodies.add(constantsOf(type, hasPositions)));

        if (compares) {
            namedEnums.addAll(enums);
            namedEnums.forEach(
                    type -> bodies.add(firstConstantsOf(type).map(Enum::name).toList().toString()));
        }
        return this;
    }

    private static boolean isConstant(Class<?> type, String field) {
        return type.isEnum()
                && (field.startsWith("$")
                        || Stream.of(type.getEnumConstants())
                                .anyMatch(one -> ((Enum<?>) one).name().equals(field)));
    }

    /// Constants with a later version do not count, so that one may be added.
    private static Stream<Enum<?>> firstConstantsOf(Class<?> type) {
        return Stream.of(type.getEnumConstants())
                .<Enum<?>>map(one -> (Enum<?>) one)
                .filter(one -> SinceVersions.ofConstant(one) == 1);
    }

    private void read(Used used) {
        for (MethodModel method : methodsOf(used.owner())) {
            List<CodeElement> code = method.code().map(CodeModel::elementList).orElse(List.of());
            if (used.isField() && method.methodName().equalsString("<clinit>")) {
                bodies.add(textOf(initializerIn(code, used.name()), _ -> ""));
            } else if (!used.isField()
                    && !code.isEmpty()
                    && method.methodName().equalsString(used.name())
                    && (used.descriptor().isEmpty()
                            || method.methodType().equalsString(used.descriptor()))) {
                bodies.add(textOf(code, String::valueOf));
                if (!used.name().equals("<clinit>")) {
                    methods.add(method);
                }
            }
        }
    }

    /// The code between the assignments of the previous static field and of this one.
    private static List<CodeElement> initializerIn(List<CodeElement> code, String field) {
        int from = 0;
        for (int at = 0; at < code.size(); at++) {
            if (code.get(at) instanceof FieldInstruction store
                    && store.opcode() == Opcode.PUTSTATIC) {
                if (store.name().equalsString(field)) {
                    return code.subList(from, at);
                }
                from = at + 1;
            }
        }
        return List.of();
    }

    /// The names and plain fields of an enum's constants.
    @SuppressWarnings("EnumOrdinal") // the code uses it
    private static String constantsOf(Class<?> type, boolean hasPositions) {
        return firstConstantsOf(type)
                .map(constant ->
                        constant.name()
                                + (hasPositions ? constant.ordinal() : "")
                                + TypeGraph.fieldsOf(type).stream()
                                        .map(field -> plainValueOf(field, constant))
                                        .toList())
                .sorted()
                .toList()
                .toString();
    }

    private static String plainValueOf(Field field, Object owner) {
        try {
            ClassUtil.checkAndFixAccess(field, true);
            Object value = field.get(owner);
            return value instanceof Enum<?>
                            || (value != null
                                    && ClassProbe.plainSample(value.getClass()) != null
                                    && !(value instanceof Optional))
                    ? value.toString()
                    : "";
        } catch (IllegalAccessException | IllegalArgumentException _) {
            return "";
        }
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
        configuration.note(instruction, this::load);
        return switch (instruction) {
            case ConstantInstruction constant -> textOf(constant.constantValue());
            case FieldInstruction field -> {
                Class<?> owner = load(field.owner().asSymbol());
                if (field.opcode() == Opcode.GETFIELD) {
                    fields.add(field.name().stringValue());
                }
                if (usesParameters && owner != null) {
                    reachInitializers(owner);
                }
                if (owner != null && owner.isEnum() && field.opcode() == Opcode.GETFIELD) {
                    enums.add(owner);
                } else if (owner != null && isConstant(owner, field.name().stringValue())) {
                    namedEnums.add(owner);
                } else if (owner != null && field.opcode() == Opcode.GETSTATIC) {
                    // the table of a switch is filled after its assignment
                    boolean isTable =
                            field.name()
                                    .stringValue()
                                    .matches("\\$(EnumSwitchMapping|SwitchMap).*");
                    reach(
                            new Used(
                                    owner,
                                    isTable ? "<clinit>" : field.name().stringValue(),
                                    "",
                                    !isTable));
                }
                yield field.opcode()
                        + field.name().stringValue()
                        + (field.opcode() == Opcode.GETSTATIC ? subtypeOf(owner) : "");
            }
            case InvokeInstruction call -> {
                reachMethod(
                        call.owner().asSymbol(),
                        call.name().stringValue(),
                        call.type().stringValue());
                String method = call.owner().asInternalName() + "." + call.name().stringValue();
                readsSurroundings |=
                        SURROUNDINGS.matcher(method + call.type().stringValue()).lookingAt();
                yield (IN_SYSTEM_ZONE.matcher(method).matches()
                                ? ZoneId.systemDefault().normalized() + " "
                                : "")
                        + "call "
                        + call.name().stringValue();
            }
            case InvokeDynamicInstruction call ->
                    call.bootstrapArgs().stream().map(this::textOf).toList().toString();
            case BranchInstruction branch ->
                    branch.opcode()
                            + " "
                            + targets.computeIfAbsent(branch.target(), _ -> targets.size());
            case NewObjectInstruction object ->
                    "new " + subtypeOf(load(object.className().asSymbol()));
            case IncrementInstruction increment -> "add " + increment.constant();
            case LookupSwitchInstruction choice ->
                    choice.cases().stream().map(one -> one.caseValue()).toList().toString();
            case TableSwitchInstruction choice ->
                    choice.cases().stream().map(one -> one.caseValue()).toList().toString();
            default -> instruction.opcode().name();
        };
    }

    /// Other classes may be renamed, but two subtypes can differ in nothing but their names.
    ///
    /// @return empty unless the class extends or implements a type of the application
    static String subtypeOf(@Nullable Class<?> type) {
        return type != null
                        && !type.isEnum()
                        && Stream.concat(
                                        Stream.ofNullable(type.getSuperclass()),
                                        Stream.of(type.getInterfaces()))
                                .anyMatch(one -> !isLibrary(one))
                ? type.getSimpleName()
                : "";
    }

    private String textOf(Object constant) {
        return switch (constant) {
            case DirectMethodHandleDesc handle -> {
                reachMethod(handle.owner(), handle.methodName(), "");
                yield handle.methodName().contains("lambda$") ? "a lambda" : handle.methodName();
            }
            case ClassDesc named -> named.displayName().replaceFirst(".*\\$", "");
            case String text -> text;
            case Number number -> number.toString();
            default -> "";
        };
    }
}
