package dev.quorate.mapping.jackson2;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.BuilderBasedDeserializer;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotationIntrospectorPair;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import dev.quorate.mapping.RenamedFields;
import org.jspecify.annotations.Nullable;

/// Passes the fields that a class lacks to the [RenamedFields] in the context's attributes.
///
/// @hidden
public final class ReportedFields extends DeserializationProblemHandler {
    private ReportedFields() {}

    /// Adds the handler, which also sees the fields of classes that ignore unknown ones.
    public static ObjectMapper in(ObjectMapper mapper) {
        var usual = mapper.getDeserializationConfig().getAnnotationIntrospector();
        return mapper.addHandler(new ReportedFields())
                .setAnnotationIntrospectors(
                        mapper.getSerializationConfig().getAnnotationIntrospector(),
                        new AnnotationIntrospectorPair(usual, NopAnnotationIntrospector.instance) {
                            private static final long serialVersionUID = 1L;

                            @Override
                            public JsonIgnoreProperties.@Nullable Value findPropertyIgnoralByName(
                                    MapperConfig<?> config, Annotated type) {
                                JsonIgnoreProperties.Value own =
                                        usual.findPropertyIgnoralByName(config, type);
                                return own == null ? null : own.withoutIgnoreUnknown();
                            }
                        });
    }

    @Override
    public boolean handleUnknownProperty(
            DeserializationContext context,
            JsonParser in,
            JsonDeserializer<?> reader,
            Object bean,
            String name) {
        if (context.getAttribute(RenamedFields.class) instanceof RenamedFields fields) {
            fields.unknown(classOf(reader, bean, context), name);
        }
        return false;
    }

    /// The class whose JSON has the field; for a builder, the one that it builds.
    public static Class<?> classOf(
            JsonDeserializer<?> reader, Object bean, DeserializationContext context) {
        Class<?> type = bean instanceof Class<?> named ? named : bean.getClass();
        if (!(reader instanceof BuilderBasedDeserializer)) {
            return type;
        }
        var builder = context.getConfig().introspect(context.constructType(type));
        var names = builder.findPOJOBuilderConfig();
        var build = builder.findMethod(names == null ? "build" : names.buildMethodName, null);
        return build == null ? type : build.getRawReturnType();
    }
}
