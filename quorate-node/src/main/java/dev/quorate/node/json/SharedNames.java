package dev.quorate.node.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// The names in one JSON object that two parts of a class could read. `@JsonUnwrapped` and
/// `@JsonAnySetter` get only the fields that the class leaves, so a new name takes stored data
/// away.
final class SharedNames {
    private static final int DEPTH_MAX = 8;

    private final ObjectMapper mapper;
    private final List<String> names = new ArrayList<>();
    private boolean takesAnyName;

    private SharedNames(ObjectMapper mapper) {
        this.mapper = mapper;
    }

    /// A part of the format of a class; empty if it has no such names.
    static String of(ObjectMapper mapper, JavaType type) {
        SharedNames all = new SharedNames(mapper);
        all.add(type, "", "", DEPTH_MAX);
        Set<String> seen = new HashSet<>();
        List<String> shared =
                all.names.stream()
                        .filter(name -> all.takesAnyName || !seen.add(name))
                        .distinct()
                        .sorted()
                        .toList();
        return shared.isEmpty()
                ? ""
                : "the names " + shared + ", which its unwrapped or other fields do not get";
    }

    private void add(JavaType type, String prefix, String suffix, int depth) {
        BeanDescription bean = mapper.getDeserializationConfig().introspect(type);
        takesAnyName |= bean.findAnySetterAccessor() != null;
        List<BeanPropertyDefinition> properties = bean.findProperties();
        Set<String> own = new HashSet<>(bean.getIgnoredPropertyNames());
        for (BeanPropertyDefinition property : properties) {
            AnnotatedMember member = property.getPrimaryMember();
            JsonUnwrapped unwrapped =
                    member == null ? null : member.getAnnotation(JsonUnwrapped.class);
            JsonAlias former = member == null ? null : member.getAnnotation(JsonAlias.class);
            if (unwrapped != null && unwrapped.enabled() && depth > 0) {
                add(
                        property.getPrimaryType(),
                        prefix + unwrapped.prefix(),
                        unwrapped.suffix() + suffix,
                        depth - 1);
            } else {
                own.add(property.getName());
                own.addAll(former == null ? List.of() : List.of(former.value()));
            }
        }
        own.forEach(name -> names.add(prefix + name + suffix));
    }
}
