package dev.quorate.internal.mapping;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

/// Accepts null in collections, which Kotlin's module would refuse, even for an empty `Optional`.
final class NullElements extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonSetter.Value findSetterInfo(MapperConfig<?> config, Annotated member) {
        return member instanceof AnnotatedMember own
                        && TypeGraph.isKotlin(own.getDeclaringClass())
                        && !member.hasAnnotation(JsonSetter.class)
                ? JsonSetter.Value.forContentNulls(Nulls.SET)
                : JsonSetter.Value.empty();
    }
}
