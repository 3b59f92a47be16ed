package dev.quorate.internal.mapping;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.ser.bean.BeanSerializerBase;

/// Looks up how a mapper writes and reads records and beans.
public record BeanShapes(ObjectMapper mapper) {
    /// The properties and annotations of a type, as its writer sees them.
    public BeanDescription written(JavaType type) {
        return mapper._serializationContext().introspectBeanDescription(type);
    }

    /// The same, as its reader sees them.
    public BeanDescription read(JavaType type) {
        return mapper._deserializationContext().introspectBeanDescription(type);
    }

    /// Null unless the type is written property by property.
    public @Nullable BeanSerializerBase writer(JavaType type) {
        try {
            return (Object) mapper._serializationContext().findValueSerializer(type)
                            instanceof BeanSerializerBase bean
                    ? bean
                    : null;
        } catch (JacksonException _) {
            return null;
        }
    }

    /// Null unless the type is read property by property.
    public @Nullable BeanDeserializerBase reader(JavaType type) {
        var context = mapper._deserializationContext();
        try {
            return context.findContextualValueDeserializer(type, null)
                                    instanceof BeanDeserializerBase bean
                            && !bean.getValueInstantiator().canCreateUsingDelegate()
                    ? bean
                    : null;
        } catch (JacksonException _) {
            return null;
        }
    }
}
