package dev.quorate.internal.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quorate.internal.mapping.BeanShapes;
import dev.quorate.internal.mapping.ReportedFields;
import dev.quorate.internal.service.UnknownField;
import dev.quorate.internal.types.PrintableText;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.DeserializationProblemHandler;

/// Handles a field that its class lacks. One that is empty, or that a getter of the class derives,
/// is skipped. Any other one is refused by a strict codec, and otherwise logged once for its class.
/// Thread-safe.
final class UnknownFieldHandler extends DeserializationProblemHandler {
    private static final Logger LOG = LoggerFactory.getLogger(UnknownFieldHandler.class);

    private final BeanShapes shapes;
    private final boolean isStrict;
    private final Map<Class<?>, Predicate<String>> written = new ConcurrentHashMap<>();
    private final Set<Class<?>> logged = ConcurrentHashMap.newKeySet();

    UnknownFieldHandler(BeanShapes shapes, boolean isStrict) {
        this.shapes = shapes;
        this.isStrict = isStrict;
    }

    @Override
    public boolean handleUnknownProperty(
            DeserializationContext context,
            JsonParser in,
            ValueDeserializer<?> reader,
            Object bean,
            String name) {
        Class<?> type = ReportedFields.classOf(reader, bean, context);
        if (context.getAttribute(JsonCodec.SKIPS_UNKNOWN) != null
                || logged.contains(type)
                || written.computeIfAbsent(type, this::namesOf).test(name)) {
            return false;
        }
        if (isEmpty(context.readTree(in))) {
            return true;
        }
        String sentence =
                "%1$s has no field \"%2$s\". Run the newer program that has written it. If the field was renamed, mark it with @JsonProperty(\"%2$s\"); if it was removed on purpose, add @JsonIgnoreProperties(\"%2$s\") to the class"
                        .formatted(type.getName(), PrintableText.line(name));
        if (isStrict) {
            throw new UnknownField(sentence);
        }
        if (logged.add(type)) {
            LOG.warn("Field ignored: {}", sentence);
        }
        return true;
    }

    /// The names that this program itself may write for a class.
    private Predicate<String> namesOf(Class<?> raw) {
        JavaType type = shapes.mapper().constructType(raw);
        var bean = shapes.written(type);
        var writer = shapes.writer(type);
        if (writer == null || bean.findAnyGetter() != null) {
            return _ -> true;
        }
        Set<String> names = new HashSet<>();
        writer.properties().forEachRemaining(property -> names.add(property.getName()));
        JsonTypeInfo tag = bean.getClassAnnotations().get(JsonTypeInfo.class);
        if (tag != null) {
            names.add(
                    tag.property().isEmpty() ? tag.use().getDefaultPropertyName() : tag.property());
        }
        return names::contains;
    }

    private static boolean isEmpty(JsonNode value) {
        return switch (value.getNodeType()) {
            case NULL -> true;
            case BOOLEAN -> !value.booleanValue();
            case NUMBER -> value.doubleValue() == 0;
            case STRING -> value.stringValue().isEmpty();
            case ARRAY, OBJECT -> value.isEmpty();
            default -> false;
        };
    }
}
