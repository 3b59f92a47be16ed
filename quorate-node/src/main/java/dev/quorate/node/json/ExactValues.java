package dev.quorate.node.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.CollectionDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.deser.std.JsonNodeDeserializer;
import com.fasterxml.jackson.databind.deser.std.MapDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdScalarDeserializer;
import com.fasterxml.jackson.databind.module.SimpleDeserializers;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.type.ArrayType;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import com.fasterxml.jackson.databind.type.ReferenceType;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Makes Jackson's own deserializers refuse what they would change: see [InputScalars]. It is for
/// requests only; stored values and log entries must be read as they always were.
public final class ExactValues extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    private ExactValues() {}

    /// A copy of a mapper that checks its input.
    public static ObjectMapper copyOf(ObjectMapper lenient) {
        SimpleModule module =
                new SimpleModule("quorate-exact").setDeserializerModifier(new ExactValues());
        // Jackson applies no modifier to trees
        Map<Class<?>, JsonDeserializer<?>> trees = new HashMap<>();
        for (Class<?> tree : List.of(JsonNode.class, ObjectNode.class, ArrayNode.class)) {
            trees.put(tree, new ScalarReader(JsonNodeDeserializer.getDeserializer(tree), tree));
        }
        module.setDeserializers(new SimpleDeserializers(trees));
        return lenient.copy()
                .registerModule(module)
                .disable(DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .enable(DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS);
    }

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> reader) {
        // the description of Long is that of long
        Class<?> type = reader.handledType();
        boolean isScalar = reader instanceof StdScalarDeserializer && type != String.class;
        return isScalar && isBuiltIn(reader) ? new ScalarReader(reader, type) : reader;
    }

    @Override
    public JsonDeserializer<?> modifyEnumDeserializer(
            DeserializationConfig config,
            JavaType type,
            BeanDescription bean,
            JsonDeserializer<?> reader) {
        return isBuiltIn(reader) && bean.findJsonValueAccessor() == null
                ? new ConstantReader(
                        reader, type.getRawClass(), isPosition(bean.findExpectedFormat()))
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

        ConstantReader(JsonDeserializer<?> reader, Class<?> type, boolean takesPosition) {
            super(reader);
            this.type = type;
            this.takesPosition = takesPosition;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new ConstantReader(reader, type, takesPosition);
        }

        @Override
        public JsonDeserializer<?> createContextual(
                DeserializationContext context, @Nullable BeanProperty property)
                throws JsonMappingException {
            var own = (DelegatingDeserializer) super.createContextual(context, property);
            return property != null
                            && isPosition(property.findPropertyFormat(context.getConfig(), type))
                    ? new ConstantReader(own.getDelegatee(), type, /* takesPosition= */ true)
                    : own;
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context)
                throws IOException {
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
    public JsonDeserializer<?> modifyReferenceDeserializer(
            DeserializationConfig config,
            ReferenceType type,
            BeanDescription bean,
            JsonDeserializer<?> reader) {
        return modifyDeserializer(config, bean, reader);
    }

    @Override
    public JsonDeserializer<?> modifyArrayDeserializer(
            DeserializationConfig config,
            ArrayType type,
            BeanDescription bean,
            JsonDeserializer<?> reader) {
        return type.getContentType().isPrimitive() && isBuiltIn(reader)
                ? new ScalarReader(reader, type.getRawClass())
                : reader;
    }

    @Override
    public JsonDeserializer<?> modifyCollectionDeserializer(
            DeserializationConfig config,
            CollectionType type,
            BeanDescription bean,
            JsonDeserializer<?> reader) {
        return reader instanceof CollectionDeserializer && type.isTypeOrSubTypeOf(HashSet.class)
                ? new CollisionLimit(reader)
                : reader;
    }

    @Override
    public JsonDeserializer<?> modifyMapDeserializer(
            DeserializationConfig config,
            MapType type,
            BeanDescription bean,
            JsonDeserializer<?> reader) {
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
            public Object deserializeKey(String name, DeserializationContext context)
                    throws IOException {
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
        return reader.getClass().getName().startsWith("com.fasterxml.jackson.");
    }

    /// Reads a scalar, a tree, an array of primitives, or a date as an array of its fields.
    private static final class ScalarReader extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        private final Class<?> type;

        ScalarReader(JsonDeserializer<?> reader, Class<?> type) {
            super(reader);
            this.type = type;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new ScalarReader(reader, type);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context)
                throws IOException {
            if (JsonNode.class.isAssignableFrom(type)) {
                if (in.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
                    InputScalars.require(Number.class, in.getText());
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
            String text = in.getText();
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
                public JsonToken nextToken() throws IOException {
                    JsonToken token = super.nextToken();
                    if (token != null
                            && (type.isArray() ? token.isScalarValue() : token.isNumeric())) {
                        InputScalars.require(element, getText());
                    }
                    return token;
                }
            };
        }

        @Override
        public Object getNullValue(DeserializationContext context) throws JsonMappingException {
            if (type.isPrimitive()) {
                throw JsonMappingException.from(context, "null does not fit the type " + type);
            }
            return super.getNullValue(context);
        }

        /// A client with an older program omits the fields that were added since.
        @Override
        public Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
            return getDelegatee().getAbsentValue(context);
        }
    }
}
