package dev.quorate.internal.mapping;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.jsontype.NamedType;

/// Adds the property `type` to values of sealed interfaces without annotations of their own.
final class SealedTypes extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = MappingRules.TYPE_PROPERTY)
    private interface Named {}

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(
            MapperConfig<?> config, Annotated type) {
        JsonTypeInfo.Value own = super.findPolymorphicTypeInfo(config, type);
        return own == null
                        && type instanceof AnnotatedClass
                        && MappingRules.isHierarchy(type.getRawType())
                ? JsonTypeInfo.Value.from(Named.class.getAnnotation(JsonTypeInfo.class))
                : own;
    }

    /// As in Jackson 2, a class's rule for contents does not reach the maps in its fields.
    @Override
    public JsonInclude.Value findPropertyInclusion(MapperConfig<?> config, Annotated element) {
        JsonInclude.Value own = super.findPropertyInclusion(config, element);
        return element instanceof AnnotatedClass
                        && !Map.class.isAssignableFrom(element.getRawType())
                ? own.withContentInclusion(JsonInclude.Include.USE_DEFAULTS)
                : own;
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated type) {
        if (type.hasAnnotation(JsonSubTypes.class)) {
            return super.findSubtypes(config, type);
        }
        return MappingRules.isHierarchy(type.getRawType())
                ? Stream.of(type.getRawType().getPermittedSubclasses())
                        .map(one -> new NamedType(one, one.getSimpleName()))
                        .toList()
                : null;
    }
}
