package dev.quorate.internal.mapping;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.bean.BuilderBasedDeserializer;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotationIntrospectorPair;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;

/// Passes the fields that a class lacks to the [RenamedFields] in the context's attributes.
public final class ReportedFields extends DeserializationProblemHandler {
    private ReportedFields() {}

    /// Adds the handler, which also sees the fields of classes that ignore unknown ones.
    public static JsonMapper.Builder in(JsonMapper.Builder mapper) {
        AnnotationIntrospector usual = mapper.annotationIntrospector();
        return mapper.addHandler(new ReportedFields())
                .annotationIntrospector(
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
            ValueDeserializer<?> reader,
            Object bean,
            String name) {
        if (context.getAttribute(RenamedFields.class) instanceof RenamedFields fields) {
            fields.unknown(classOf(reader, bean, context), name);
        }
        return false;
    }

    /// The class whose JSON has the field; for a builder, the one that it builds.
    public static Class<?> classOf(
            ValueDeserializer<?> reader, Object bean, DeserializationContext context) {
        Class<?> type = bean instanceof Class<?> named ? named : bean.getClass();
        if (!(reader instanceof BuilderBasedDeserializer)) {
            return type;
        }
        var builder = context.introspectBeanDescription(context.constructType(type));
        var names =
                context.getAnnotationIntrospector()
                        .findPOJOBuilderConfig(context.getConfig(), builder.getClassInfo());
        var build = builder.findMethod(names == null ? "build" : names.buildMethodName, null);
        return build == null ? type : build.getRawReturnType();
    }
}
