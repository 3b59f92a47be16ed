package dev.quorate.internal.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.jackson.JsonNodeDeserializer;
import tools.jackson.databind.deser.jdk.CollectionDeserializer;
import tools.jackson.databind.deser.jdk.MapDeserializer;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalDoubleDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalIntDeserializer;
import tools.jackson.databind.ext.jdk8.OptionalLongDeserializer;
import tools.jackson.databind.module.SimpleDeserializers;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.type.ArrayType;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/// Makes Jackson's own deserializers refuse what they would change: see [InputScalars]. It is for
/// requests only; stored values and log entries must be read as they always were.
public final class ExactValues extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1L;

    private ExactValues() {}

    /// A copy of a mapper that checks its input.
    public static ObjectMapper copyOf(ObjectMapper lenient) {
        SimpleModule module =
                new SimpleModule("quorate-exact").setDeserializerModifier(new ExactValues());
        // Jackson applies no modifier to trees and optional numbers
        Map<Class<?>, ValueDeserializer<?>> readers = new HashMap<>();
        for (Class<?> tree : List.of(JsonNode.class, ObjectNode.class, ArrayNode.class)) {
            readers.put(tree, new ScalarReader(JsonNodeDeserializer.getDeserializer(tree), tree));
        }
        for (ValueDeserializer<?> optional :
                List.of(
                        new OptionalIntDeserializer(),
                        new OptionalLongDeserializer(),
                        new OptionalDoubleDeserializer())) {
            readers.put(optional.handledType(), new ScalarReader(optional, optional.handledType()));
        }
        module.setDeserializers(new SimpleDeserializers(readers));
        return lenient.rebuild()
                .addModule(module)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .enable(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                .build();
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config,
            BeanDescription.Supplier bean,
            ValueDeserializer<?> reader) {
        // the description of Long is that of long
        Class<?> type = reader.handledType();
        boolean isScalar = reader instanceof StdScalarDeserializer && type != String.class;
        return isScalar && isBuiltIn(reader) ? new ScalarReader(reader, type) : reader;
    }

    @Override
    public ValueDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config,
            JavaType type,
            BeanDescription.Supplier bean,
            ValueDeserializer<?> reader) {
        return isBuiltIn(reader) && bean.get().findJsonValueAccessor() == null
                ? new ConstantReader(
                        reader,
                        type.getRawClass(),
                        isPosition(bean.findExpectedFormat(type.getRawClass())))
                : reader;
    }

    private static boolean isPosition(JsonFormat.@Nullable Value format) {
        return format != null
                && (format.getShape().isNumeric() || format.getShape() == JsonFormat.Shape.ARRAY);
    }

    /// Accepts the position of a constant only where an annotation asks for it.
    private static final class ConstantReader extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        private final Class<?> type;
        private final boolean takesPosition;

        ConstantReader(ValueDeserializer<?> reader, Class<?> type, boolean takesPosition) {
            super(reader);
            this.type = type;
            this.takesPosition = takesPosition;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new ConstantReader(reader, type, takesPosition);
        }

        @Override
        public ValueDeserializer<?> createContextual(
                DeserializationContext context, @Nullable BeanProperty property) {
            var own = (DelegatingDeserializer) super.createContextual(context, property);
            return property != null
                            && isPosition(property.findPropertyFormat(context.getConfig(), type))
                    ? new ConstantReader(own.getDelegatee(), type, /* takesPosition= */ true)
                    : own;
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            Object[] constants =
                    takesPosition && in.hasToken(JsonToken.VALUE_NUMBER_INT)
                            ? type.getEnumConstants()
                            : null;
            return constants != null && in.getIntValue() >= 0 && in.getIntValue() < constants.length
                    ? constants[in.getIntValue()]
                    : super.deserialize(in, context);
        }
    }

    @Override
    public ValueDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config,
            ArrayType type,
            BeanDescription.Supplier bean,
            ValueDeserializer<?> reader) {
        return type.getContentType().isPrimitive() && isBuiltIn(reader)
                ? new ScalarReader(reader, type.getRawClass())
                : reader;
    }

    @Override
    public ValueDeserializer<?> modifyCollectionDeserializer(
            DeserializationConfig config,
            CollectionType type,
            BeanDescription.Supplier bean,
            ValueDeserializer<?> reader) {
        return reader instanceof CollectionDeserializer && type.isTypeOrSubTypeOf(HashSet.class)
                ? new CollisionLimit(reader)
                : reader;
    }

    @Override
    public ValueDeserializer<?> modifyMapDeserializer(
            DeserializationConfig config,
            MapType type,
            BeanDescription.Supplier bean,
            ValueDeserializer<?> reader) {
        // a hash table sorts strings that collide
        boolean isSorted =
                type.getKeyType().isTypeOrSuperTypeOf(String.class)
                        || type.isTypeOrSubTypeOf(SortedMap.class);
        return reader instanceof MapDeserializer && !isSorted ? new CollisionLimit(reader) : reader;
    }

    @Override
    public KeyDeserializer modifyKeyDeserializer(
            DeserializationConfig config, JavaType type, KeyDeserializer reader) {
        if (!isBuiltIn(reader)
                || type.isTypeOrSuperTypeOf(String.class)
                || !type.getRawClass().getName().startsWith("java.")) {
            return reader;
        }
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String name, DeserializationContext context) {
                InputScalars.require(type.getRawClass(), name);
                Object key = reader.deserializeKey(name, context);
                if (key == null) {
                    throw InputScalars.misfit(type.getRawClass(), name);
                }
                return key;
            }
        };
    }

    /// The application's deserializers have their own syntax.
    private static boolean isBuiltIn(Object reader) {
        return reader.getClass().getName().startsWith("tools.jackson.");
    }

    /// Reads a scalar, a tree, an array of primitives, or a date as an array of its fields.
    private static final class ScalarReader extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        private final Class<?> type;

        ScalarReader(ValueDeserializer<?> reader, Class<?> type) {
            super(reader);
            this.type = type;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> reader) {
            return new ScalarReader(reader, type);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) {
            if (JsonNode.class.isAssignableFrom(type)) {
                if (in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
                    InputScalars.require(Number.class, in.getString());
                }
                return super.deserialize(elements(in, Number.class), context);
            }
            if (in.hasToken(JsonToken.START_ARRAY)
                    && (type.isArray() || type.getPackageName().equals("java.time"))) {
                return super.deserialize(
                        elements(in, type.isArray() ? type.componentType() : int.class), context);
            }
            if (type.isArray() || !in.currentToken().isScalarValue()) {
                return super.deserialize(in, context);
            }
            String text = in.getString();
            boolean isNumber = in.currentToken().isNumeric();
            InputScalars.require(type, text);
            Object value = super.deserialize(in, context);
            if (value == null || (isNumber && value instanceof Character)) {
                throw InputScalars.misfit(type, text);
            }
            return value;
        }

        private JsonParser elements(JsonParser in, Class<?> element) {
            return new JsonParserDelegate(in) {
                @Override
                public JsonToken nextToken() {
                    JsonToken token = super.nextToken();
                    if (token != null
                            && (type.isArray() ? token.isScalarValue() : token.isNumeric())) {
                        InputScalars.require(element, getString());
                    }
                    return token;
                }
            };
        }

        @Override
        public Object getNullValue(DeserializationContext context) {
            if (type.isPrimitive()) {
                throw DatabindException.from(context, "null does not fit the type " + type);
            }
            return super.getNullValue(context);
        }

        /// A client with an older program omits the fields that were added since.
        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return context.isEnabled(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    ? getNullValue(context)
                    : getDelegatee().getAbsentValue(context);
        }
    }
}
