package dev.quorate.mapping.jackson2;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import dev.quorate.mapping.MappingRules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds the property `type` to values of sealed interfaces without annotations of their own.
///
/// @hidden
public final class SealedTypes extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public @Nullable TypeResolverBuilder<?> findTypeResolver(
            MapperConfig<?> config, AnnotatedClass type, JavaType base) {
        TypeResolverBuilder<?> annotated = super.findTypeResolver(config, type, base);
        return annotated != null || !MappingRules.isHierarchy(type.getRawType())
                ? annotated
                : new StdTypeResolverBuilder()
                        .init(JsonTypeInfo.Id.NAME, null)
                        .inclusion(JsonTypeInfo.As.PROPERTY)
                        .typeProperty(MappingRules.TYPE_PROPERTY);
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(Annotated type) {
        List<NamedType> annotated = super.findSubtypes(type);
        if (annotated != null || !MappingRules.isHierarchy(type.getRawType())) {
            return annotated;
        }
        List<NamedType> permitted = new ArrayList<>();
        for (Class<?> one : type.getRawType().getPermittedSubclasses()) {
            permitted.add(new NamedType(one, one.getSimpleName()));
        }
        return permitted;
    }
}
