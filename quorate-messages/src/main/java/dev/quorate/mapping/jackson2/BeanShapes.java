package dev.quorate.mapping.jackson2;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.DefaultDeserializationContext;
import com.fasterxml.jackson.databind.ser.std.BeanSerializerBase;
import org.jspecify.annotations.Nullable;

/// Looks up how a mapper writes and reads records and beans.
///
/// @hidden
public record BeanShapes(ObjectMapper mapper) {
    /// Null unless the type is written property by property.
    public @Nullable BeanSerializerBase writer(JavaType type) {
        try {
            return (Object) mapper.getSerializerProviderInstance().findValueSerializer(type)
                            instanceof BeanSerializerBase bean
                    ? bean
                    : null;
        } catch (JsonMappingException unmapped) {
            return null;
        }
    }

    /// Null unless the type is read property by property.
    public @Nullable BeanDeserializerBase reader(JavaType type) {
        var context =
                ((DefaultDeserializationContext) mapper.getDeserializationContext())
                        .createDummyInstance(mapper.getDeserializationConfig());
        try {
            return context.findContextualValueDeserializer(type, null)
                                    instanceof BeanDeserializerBase bean
                            && !bean.getValueInstantiator().canCreateUsingDelegate()
                    ? bean
                    : null;
        } catch (JsonMappingException unmapped) {
            return null;
        }
    }
}
