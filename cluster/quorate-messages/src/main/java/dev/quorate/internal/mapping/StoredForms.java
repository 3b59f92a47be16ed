package dev.quorate.internal.mapping;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import java.time.Month;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.Deserializers;
import tools.jackson.databind.deser.jdk.EnumDeserializer;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.module.SimpleSerializers;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.Serializers;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.EnumSerializer;
import tools.jackson.databind.ser.std.StdScalarSerializer;
import tools.jackson.databind.ser.std.ToStringSerializer;
import tools.jackson.databind.util.EnumResolver;

/// Keeps the forms of Jackson 2 for which version 3 has no setting. It precedes the modules of the
/// application, which may replace them.
final class StoredForms extends SimpleModule {
    private static final long serialVersionUID = 1L;

    StoredForms() {
        super("quorate-stored-forms");
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addSerializers(
                        new SimpleSerializers()
                                .addSerializer(Locale.class, ToStringSerializer.instance))
                .addKeySerializers(
                        new SimpleSerializers().addSerializer(Locale.class, new LocaleKey()))
                .addSerializerModifier(new AlphabeticOrder())
                .addSerializerModifier(new Positions());
        addMonths(context);
    }

    private static final class LocaleKey extends ValueSerializer<Locale> {
        @Override
        public void serialize(Locale key, JsonGenerator out, SerializationContext context) {
            out.writeName(key.toString());
        }
    }

    /// Sorts the parameters of a constructor, too, for `@JsonPropertyOrder(alphabetic = true)`.
    private static final class AlphabeticOrder extends ValueSerializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public List<BeanPropertyWriter> orderProperties(
                SerializationConfig config,
                BeanDescription.Supplier bean,
                List<BeanPropertyWriter> all) {
            JsonPropertyOrder order = bean.getClassAnnotations().get(JsonPropertyOrder.class);
            if (order == null || !order.alphabetic()) {
                return all;
            }
            List<String> listed = List.of(order.value());
            List<String> names =
                    bean.get().findProperties().stream()
                            .filter(one ->
                                    one.hasConstructorParameter()
                                            && !one.getMetadata().hasIndex()
                                            && !listed.contains(one.getName())
                                            && !listed.contains(one.getInternalName()))
                            .map(BeanPropertyDefinition::getName)
                            .toList();
            Iterator<BeanPropertyWriter> sorted =
                    all.stream()
                            .filter(one -> names.contains(one.getName()))
                            .sorted(Comparator.comparing(BeanPropertyWriter::getName))
                            .toList()
                            .iterator();
            all.replaceAll(one -> names.contains(one.getName()) ? sorted.next() : one);
            return all;
        }
    }

    /// Writes a constant as a number where its format says so, also if it has a `@JsonProperty`.
    private static final class Positions extends ValueSerializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public ValueSerializer<?> modifyEnumSerializer(
                SerializationConfig config,
                JavaType type,
                BeanDescription.Supplier bean,
                ValueSerializer<?> writer) {
            return writer instanceof EnumSerializer usual
                    ? new Position(
                            usual, type.getRawClass(), bean.findExpectedFormat(type.getRawClass()))
                    : writer;
        }
    }

    private static final class Position extends StdScalarSerializer<Enum<?>> {
        private final EnumSerializer usual;
        private final JsonFormat.Value ofClass;

        Position(EnumSerializer usual, Class<?> type, JsonFormat.Value ofClass) {
            super(type, false);
            this.usual = usual;
            this.ofClass = ofClass;
        }

        @Override
        public ValueSerializer<?> createContextual(
                SerializationContext context, @Nullable BeanProperty property) {
            JsonFormat.Shape shape =
                    ofClass.withOverrides(findFormatOverrides(context, property, handledType()))
                            .getShape();
            return shape.isNumeric() || shape == JsonFormat.Shape.ARRAY
                    ? this
                    : usual.createContextual(context, property);
        }

        @Override
        @SuppressWarnings("EnumOrdinal") // the annotation asks for the position
        public void serialize(Enum<?> constant, JsonGenerator out, SerializationContext context) {
            out.writeNumber(constant.ordinal());
        }
    }

    /// A [Month] is an enum like any other.
    private static void addMonths(SetupContext context) {
        context.addSerializers(
                new Serializers.Base() {
                    @Override
                    public @Nullable ValueSerializer<?> findEnumSerializer(
                            SerializationConfig config,
                            JavaType type,
                            BeanDescription.Supplier bean,
                            JsonFormat.Value format) {
                        return type.hasRawClass(Month.class)
                                ? EnumSerializer.construct(
                                        Month.class,
                                        config,
                                        bean.get(),
                                        bean.findExpectedFormat(Month.class))
                                : null;
                    }
                });
        context.addDeserializers(
                new Deserializers.Base() {
                    @Override
                    public @Nullable ValueDeserializer<?> findEnumDeserializer(
                            JavaType type,
                            DeserializationConfig config,
                            BeanDescription.Supplier bean) {
                        if (!type.hasRawClass(Month.class)) {
                            return null;
                        }
                        EnumResolver names = EnumResolver.constructFor(config, bean.getClassInfo());
                        return new EnumDeserializer(names, false, null, names);
                    }

                    @Override
                    public boolean hasDeserializerFor(DeserializationConfig config, Class<?> type) {
                        return type == Month.class;
                    }
                });
    }
}
