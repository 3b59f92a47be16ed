package dev.quorate.client;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quorate.internal.mapping.TypeGraph;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.impl.UnsupportedTypeDeserializer;

/// Finds the types whose values a mapper cannot read.
record ReadableTypes(ObjectMapper mapper) {
    /// The cause and the remedy; empty if values of the type are read.
    String whyUnreadable(Type type) {
        String why = whyUnreadable(mapper.constructType(type), new HashSet<>());
        return why.isEmpty()
                ? ""
                : why
                        + "; pass the modules that the nodes use for it, such as Kotlin's, to"
                        + " MessageCodec.json";
    }

    private String whyUnreadable(JavaType type, Set<JavaType> seen) {
        if (type.isPrimitive() || !seen.add(type)) {
            return "";
        }
        List<JavaType> parts = new ArrayList<>();
        try {
            DeserializationContext context = mapper._deserializationContext();
            ValueDeserializer<?> reader = context.findContextualValueDeserializer(type, null);
            boolean isTagged = context.findTypeDeserializer(type) != null;
            if (reader instanceof UnsupportedTypeDeserializer
                    || (reader instanceof AbstractDeserializer && !isTagged)
                    || (reader instanceof BeanDeserializerBase bean
                            && !bean.getValueInstantiator().canInstantiate()
                            && !(isTagged && type.isAbstract()))) {
                return "Jackson cannot create a " + type.getRawClass().getName();
            }
            if (type.getContentType() != null) {
                parts.addAll(type.getBindings().getTypeParameters());
                parts.add(type.getContentType());
            } else if (!TypeGraph.isOfJdk(type.getRawClass()) && !type.isEnumType()) {
                addParts(type, reader, parts);
            }
        } catch (JacksonException | IllegalArgumentException failure) {
            return "Jackson cannot read a "
                    + type.getRawClass().getName()
                    + ": "
                    + failure.getMessage();
        }
        return parts.stream()
                .map(one -> whyUnreadable(one, seen))
                .filter(why -> !why.isEmpty())
                .findFirst()
                .orElse("");
    }

    private void addParts(JavaType type, ValueDeserializer<?> reader, List<JavaType> parts) {
        if (reader instanceof BeanDeserializerBase bean) {
            bean.properties()
                    .forEachRemaining(property -> {
                        if (property.getAnnotation(JsonDeserialize.class) == null
                                && property.getAnnotation(JsonTypeInfo.class) == null) {
                            parts.add(property.getType());
                        }
                    });
        }
        if (type.getRawClass().isSealed()) {
            Stream.of(type.getRawClass().getPermittedSubclasses())
                    .map(mapper::constructType)
                    .forEach(parts::add);
        }
    }
}
