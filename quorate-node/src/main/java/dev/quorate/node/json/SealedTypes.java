package dev.quorate.node.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Adds the property `type` to values of sealed interfaces without annotations of their own.
final class SealedTypes extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public @Nullable TypeResolverBuilder<?> findTypeResolver(
            MapperConfig<?> config, AnnotatedClass type, JavaType base) {
        TypeResolverBuilder<?> annotated = super.findTypeResolver(config, type, base);
        return annotated != null || !isHierarchy(type.getRawType())
                ? annotated
                : new StdTypeResolverBuilder()
                        .init(JsonTypeInfo.Id.NAME, null)
                        .inclusion(JsonTypeInfo.As.PROPERTY)
                        .typeProperty("type");
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(Annotated type) {
        List<NamedType> annotated = super.findSubtypes(type);
        if (annotated != null || !isHierarchy(type.getRawType())) {
            return annotated;
        }
        List<NamedType> permitted = new ArrayList<>();
        for (Class<?> one : type.getRawType().getPermittedSubclasses()) {
            permitted.add(new NamedType(one, one.getSimpleName()));
        }
        return permitted;
    }

    /// Some sealed classes of the JDK are plain values, whose subclasses are hidden.
    static boolean isHierarchy(Class<?> type) {
        return type.isSealed()
                && type != ZoneId.class
                && type != InetAddress.class
                && type != ByteBuffer.class;
    }
}
