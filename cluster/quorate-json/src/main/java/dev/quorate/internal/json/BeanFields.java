package dev.quorate.internal.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import dev.quorate.internal.mapping.BeanShapes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;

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
        BeanDescription bean = shapes.written(declared);
        JsonIgnoreProperties removed = bean.getClassAnnotations().get(JsonIgnoreProperties.class);
        BeanFields fields =
                new BeanFields(
                        new HashMap<>(),
                        new HashSet<>(),
                        new HashMap<>(),
                        removed == null ? Set.of() : Set.copyOf(List.of(removed.value())));
        for (BeanPropertyDefinition property : bean.findProperties()) {
            AnnotatedMember accessor = property.getAccessor();
            if (reader.findProperty(property.getFullName()) == null
                    && !property.couldDeserialize()) {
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
