package dev.quorate.node.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer;
import com.fasterxml.jackson.databind.deser.CreatorProperty;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedWithParams;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import dev.quorate.mapping.TypeGraph;
import dev.quorate.mapping.jackson2.BeanShapes;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The facts about what the code of one class does with stored values: how it converts them, and
/// which of them `equals` distinguishes. It builds objects as Jackson's reader would, in a
/// [SymbolicExecution]. Where that is not possible, a fact has the hash of whole methods.
final class CodeFacts {
    private final ObjectMapper mapper;
    private final Class<?> type;
    private final BeanDescription bean;
    private final @Nullable BeanDeserializerBase reader;
    private final MethodBodies bodies;
    private final Map<String, Map<String, Shape>> conversions = new HashMap<>();
    private final Map<String, String> comparisons = new HashMap<>();
    private @Nullable String equality;

    /// Saves the further properties the time of an execution that exceeds its budget.
    private boolean isUnsupported;

    /// @param type a concrete class of the application
    CodeFacts(ObjectMapper mapper, JavaType type) {
        this.mapper = mapper;
        this.type = type.getRawClass();
        bean = mapper.getSerializationConfig().introspect(type);
        BeanShapes shapes = new BeanShapes(mapper);
        reader = shapes.writer(type) == null ? null : shapes.reader(type);
        bodies = new MethodBodies(this.type);
    }

    /// [ShapeFacts#CONVERSION], and the default of a property that no constructor takes.
    Map<String, Shape> of(String property, AnnotatedMember accessor) {
        return conversions.computeIfAbsent(
                property,
                _ -> {
                    try {
                        return execute(property, accessor);
                    } catch (SymbolicExecution.Unsupported _) {
                        return Map.of(
                                ShapeFacts.CONVERSION,
                                ShapeFacts.of(hashOfReading(property, accessor.getName())));
                    }
                });
    }

    private Map<String, Shape> execute(String property, AnnotatedMember accessor) {
        Map<String, Shape> facts = new TreeMap<>();
        SymbolicExecution run = new SymbolicExecution(bodies, /* areInputsDistinct= */ false);
        Formula read = get(run, required(build(run, Symbol::input)), accessor);
        facts.put(
                ShapeFacts.CONVERSION,
                ShapeFacts.of(
                        Symbol.input(property).formula.equals(read) ? "" : String.valueOf(read)));
        SettableBeanProperty setter = reader == null ? null : reader.findProperty(property);
        if (setter == null || setter instanceof CreatorProperty) {
            return facts;
        }
        run = new SymbolicExecution(bodies, /* areInputsDistinct= */ false);
        Symbol without = build(run, name -> name.equals(property) ? null : Symbol.input(name));
        Formula absent = without == null ? null : get(run, without, accessor);
        if (absent == null) {
            // such as a lateinit property
            facts.put(ShapeFacts.DEFAULT, ShapeFacts.of(ShapeFacts.REFUSED));
        } else {
            facts.put(
                    ShapeFacts.DEFAULT_CODE,
                    ShapeFacts.of(
                            (absent.usesInput() ? ShapeFacts.DERIVED : "")
                                    + absent
                                    + (absent.has(Formula.Trait.VARIES)
                                            ? " " + ShapeFacts.VARIES
                                            : "")));
        }
        return facts;
    }

    private String hashOfReading(String property, String getter) {
        Set<String> methods = new HashSet<>(List.of("<init>", getter));
        bean.getFactoryMethods().forEach(one -> methods.add(one.getName()));
        SettableBeanProperty setter = reader == null ? null : reader.findProperty(property);
        if (setter != null && setter.getMember() != null) {
            methods.add(setter.getMember().getName());
        }
        return CodeHash.of(type, methods::contains).toString();
    }

    /// Null if the getter always throws.
    private static @Nullable Formula get(
            SymbolicExecution run, Symbol object, AnnotatedMember accessor) {
        String name = accessor.getName();
        Symbol value =
                accessor.getMember() instanceof Method getter
                        ? run.call(getter, List.of(object))
                        : run.state().read(object, name, Formula.of(name));
        if (value == null) {
            return null;
        }
        List<Formula> changes = List.of(run.state().changesOf(object), run.state().changesOfAny());
        return changes.stream().allMatch(Symbol.ZERO.formula::equals)
                ? run.state().formulaOf(value)
                : Formula.of("after", Formula.of("", changes), run.state().formulaOf(value));
    }

    /// Null if the class always refuses these values.
    ///
    /// @param values by the names of the properties; null for one that the JSON lacks
    private @Nullable Symbol build(
            SymbolicExecution run, Function<String, @Nullable Symbol> values) {
        try {
            return build(run, required(isUnsupported ? null : reader), values);
        } catch (SymbolicExecution.Unsupported failure) {
            isUnsupported = true;
            throw failure;
        }
    }

    private @Nullable Symbol build(
            SymbolicExecution run,
            BeanDeserializerBase known,
            Function<String, @Nullable Symbol> values) {
        Symbol object = create(run, known, values);
        for (BeanPropertyDefinition property : bean.findProperties()) {
            SettableBeanProperty setter = known.findProperty(property.getName());
            Symbol value = values.apply(property.getName());
            if (object != null
                    && value != null
                    && setter != null
                    && !(setter instanceof CreatorProperty)) {
                object = set(run, object, required(setter.getMember()), value);
            }
        }
        if (object == null || !(known instanceof BuilderBasedDeserializer)) {
            return object;
        }
        BeanDescription builder =
                mapper.getDeserializationConfig()
                        .introspect(mapper.constructType(known.handledType()));
        var names = builder.findPOJOBuilderConfig();
        return run.call(
                required(builder.findMethod(names == null ? "build" : names.buildMethodName, null))
                        .getAnnotated(),
                List.of(object));
    }

    private static @Nullable Symbol create(
            SymbolicExecution run,
            BeanDeserializerBase reader,
            Function<String, @Nullable Symbol> values) {
        ValueInstantiator creators = reader.getValueInstantiator();
        AnnotatedWithParams creator =
                required(
                        creators.canCreateFromObjectWith()
                                ? creators.getWithArgsCreator()
                                : creators.getDefaultCreator());
        Executable target = (Executable) creator.getMember();
        List<Symbol> arguments =
                new ArrayList<>(Collections.nCopies(target.getParameterCount(), Symbol.ZERO));
        for (SettableBeanProperty parameter : AbsentValues.parametersOf(reader)) {
            Symbol value = values.apply(parameter.getName());
            if (value != null && parameter.getCreatorIndex() < arguments.size()) {
                arguments.set(parameter.getCreatorIndex(), value);
            }
        }
        return run.call(target, arguments);
    }

    /// @return the object, or the next one of an immutable builder; null if the setter throws
    private @Nullable Symbol set(
            SymbolicExecution run, Symbol object, AnnotatedMember setter, Symbol value) {
        if (setter.getMember() instanceof Field field) {
            run.state().write(object, field.getName(), value);
            return object;
        }
        Method method = required(setter.getMember() instanceof Method one ? one : null);
        boolean isGetter = method.getParameterCount() == 0;
        Symbol result = run.call(method, isGetter ? List.of(object) : List.of(object, value));
        if (result == null) {
            return null;
        }
        // a getter that computes a copy is not a way into the object
        if (isGetter && (result.isNew || result.isWithinInput() || !result.formula.usesInput())) {
            run.state().change(result, value.formula); // Jackson adds to the collection
        }
        return reader instanceof BuilderBasedDeserializer && result.createdClass() != null
                ? result
                : object;
    }

    private static <T> T required(@Nullable T value) {
        if (value == null) {
            throw new SymbolicExecution.Unsupported();
        }
        return value;
    }

    /// [ShapeFacts#EQUALITY]: the result of `equals` for two objects with the same properties.
    String equality() {
        if (equality == null) {
            equality = describeEquality();
        }
        return equality;
    }

    private String describeEquality() {
        if (TypeGraph.declared(type, "equals", Object.class).isEmpty()) {
            return "no equals";
        }
        String hash = TypeGraph.declared(type, "hashCode").isEmpty() ? " and no hashCode" : "";
        try {
            Formula same = compare("").getFirst();
            return (same.equals(Symbol.ONE.formula)
                            ? ShapeFacts.BY_FIELDS
                            : "an equals with the code " + same)
                    + hash;
        } catch (SymbolicExecution.Unsupported _) {
            return "an equals with the code " + hashOfEquality() + hash;
        }
    }

    private String hashOfEquality() {
        return CodeHash.of(type, Set.of("equals", "hashCode", "<init>")::contains).toString();
    }

    /// [ShapeFacts#COMPARED]: the result of `equals` for two objects that differ in one property.
    String comparisonOf(String property) {
        return comparisons.computeIfAbsent(property, this::describeComparison);
    }

    private String describeComparison(String property) {
        if (TypeGraph.declared(type, "equals", Object.class).isEmpty()) {
            return "";
        }
        try {
            List<Formula> results = compare(property);
            if (results.getFirst().equals(Symbol.ONE.formula)) {
                // a hash set separates equal elements with different hashes
                return results.get(1).equals(results.get(2)) ? "" : "by hashCode";
            }
            return results.getFirst().equals(Symbol.ZERO.formula)
                    ? ShapeFacts.EXACTLY
                    : results.getFirst().toString();
        } catch (SymbolicExecution.Unsupported _) {
            return hashOfEquality();
        }
    }

    /// The result of `equals`, and both results of `hashCode`.
    private List<Formula> compare(String differing) {
        SymbolicExecution run = new SymbolicExecution(bodies, /* areInputsDistinct= */ true);
        Symbol one = required(build(run, Symbol::input));
        Symbol other =
                required(build(run, name -> Symbol.input(name.equals(differing) ? "\0" : name)));
        Method equals = TypeGraph.declared(type, "equals", Object.class).orElseThrow();
        Method hashCode = TypeGraph.declared(type, "hashCode").orElse(null);
        return Stream.of(
                        required(run.call(equals, List.of(one, other))),
                        hashCode == null ? Symbol.ZERO : required(run.call(hashCode, List.of(one))),
                        hashCode == null
                                ? Symbol.ZERO
                                : required(run.call(hashCode, List.of(other))))
                .map(run.state()::formulaOf)
                .toList();
    }

    /// [ShapeFacts#ORDER].
    String order() {
        if (!Comparable.class.isAssignableFrom(type)) {
            return "no compareTo";
        }
        CodeHash code = CodeHash.of(type, "compareTo"::equals);
        return "a compareTo with the code " + Formula.of(code + fieldsReadBy(code));
    }

    /// How the fields are filled, since a constructor may compute a sort key.
    private String fieldsReadBy(CodeHash code) {
        try {
            var run = new SymbolicExecution(bodies, /* areInputsDistinct= */ false);
            Symbol object = required(build(run, Symbol::input));
            return run.state().fieldsOf(object).keySet().stream()
                    .filter(code::reads)
                    .map(name ->
                            run.state().formulaOf(run.state().read(object, name, Formula.of(name))))
                    .toList()
                    .toString();
        } catch (SymbolicExecution.Unsupported _) {
            return hashOfReading("", "compareTo");
        }
    }

    /// What the constructor or factory for the text of a key puts into each field, as
    /// [ShapeFacts#READS], so that the class may gain fields.
    Map<String, Shape> ofKey() {
        List<AnnotatedWithParams> creators = new ArrayList<>(bean.getConstructors());
        creators.addAll(bean.getFactoryMethods());
        creators.removeIf(
                one -> one.getParameterCount() != 1 || one.getRawParameterType(0) != String.class);
        List<String> parts = new ArrayList<>();
        try {
            for (AnnotatedWithParams creator : creators) {
                var run = new SymbolicExecution(bodies, /* areInputsDistinct= */ false);
                Symbol key =
                        required(
                                run.call(
                                        (Executable) creator.getMember(),
                                        List.of(Symbol.input(""))));
                for (Field field : TypeGraph.fieldsOf(type)) {
                    Formula value =
                            run.state()
                                    .formulaOf(
                                            run.state().read(key, field.getName(), Formula.of("")));
                    if (value.usesInput()) {
                        parts.add("into " + field.getName() + " with the code " + value);
                    }
                }
            }
        } catch (SymbolicExecution.Unsupported _) {
            parts.add("with the code " + hashOfReading("", "toString"));
        }
        Map<String, Shape> facts = new TreeMap<>();
        parts.forEach(
                one -> facts.put(ShapeFacts.READS + "the text of a key " + one, ShapeFacts.of("")));
        return facts;
    }
}
