package dev.quorate.node.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import dev.quorate.mapping.KotlinType;
import dev.quorate.mapping.TypeGraph;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The facts of a Kotlin property that need no instance of its class, which may refuse all samples
/// of a [ClassProbe].
final class KotlinFacts {
    private KotlinFacts() {}

    /// The type of a property; null unless Kotlin has declared it.
    static @Nullable KotlinType typeOf(Class<?> owner, BeanPropertyDefinition property) {
        return TypeGraph.fieldsOf(owner).stream()
                .filter(field -> field.getName().equals(property.getInternalName()))
                .findFirst()
                .map(KotlinType::of)
                .orElse(null);
    }

    static Map<String, Shape> of(
            KotlinType type, BeanDescription owner, BeanPropertyDefinition property) {
        Map<String, Shape> facts = new TreeMap<>();
        if (!property.getRawPrimaryType().isPrimitive()) {
            facts.put(
                    ShapeFacts.NULL,
                    ShapeFacts.of(type.admitsNull() ? ShapeFacts.ACCEPTED : ShapeFacts.REFUSED));
        }
        type.nullableArguments()
                .forEach(place ->
                        facts.put(
                                ShapeFacts.READS + "null in its type argument " + place,
                                ShapeFacts.of("")));
        AnnotatedParameter parameter = property.getConstructorParameter();
        if (parameter != null) {
            List<String> names =
                    owner.findProperties().stream()
                            .filter(BeanPropertyDefinition::hasConstructorParameter)
                            .sorted(
                                    Comparator.comparingInt(
                                            one -> one.getConstructorParameter().getIndex()))
                            .map(BeanPropertyDefinition::getName)
                            .toList();
            CodeHash code = CodeHash.ofDefault(parameter, names);
            facts.put(
                    ShapeFacts.DEFAULT_CODE,
                    ShapeFacts.of(
                            (code.usesParameters() ? ShapeFacts.DERIVED : "")
                                    + code
                                    + (code.varies() ? " " + ShapeFacts.VARIES : "")));
        }
        return facts;
    }
}
