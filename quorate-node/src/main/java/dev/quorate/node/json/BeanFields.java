package dev.quorate.node.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import dev.quorate.mapping.jackson2.BeanShapes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/// What a class that is written field by field does with each stored name.
///
/// @param stored the fields that it reads, with their accessors
/// @param derived names that it writes, and does not read
/// @param aliases the present names by the former ones
/// @param retired those in `@JsonIgnoreProperties`
record BeanFields(
        Map<String, AnnotatedMember> stored,
        Set<String> derived,
        Map<String, String> aliases,
        Set<String> retired) {

    /// Empty if the class has a format of its own.
    static Optional<BeanFields> of(ObjectMapper mapper, Class<?> type) {
        JavaType declared = mapper.constructType(type);
        BeanShapes shapes = new BeanShapes(mapper);
        BeanDeserializerBase reader = shapes.reader(declared);
        if (reader == null || shapes.writer(declared) == null) {
            return Optional.empty();
        }
        BeanDescription bean = mapper.getSerializationConfig().introspect(declared);
        JsonIgnoreProperties removed = bean.getClassAnnotations().get(JsonIgnoreProperties.class);
        BeanFields fields =
                new BeanFields(
                        new HashMap<>(),
                        new HashSet<>(),
                        new HashMap<>(),
                        removed == null ? Set.of() : Set.copyOf(List.of(removed.value())));
        for (BeanPropertyDefinition property : bean.findProperties()) {
            AnnotatedMember accessor = property.getAccessor();
            if (reader.findProperty(property.getName()) == null && !property.couldDeserialize()) {
                fields.derived.add(property.getName());
            } else if (accessor != null) {
                accessor.fixAccess(/* force= */ true);
                fields.stored.put(property.getName(), accessor);
                JsonAlias former = accessor.getAnnotation(JsonAlias.class);
                for (String alias : former == null ? new String[0] : former.value()) {
                    fields.aliases.put(alias, property.getName());
                }
            }
        }
        return Optional.of(fields);
    }
}
