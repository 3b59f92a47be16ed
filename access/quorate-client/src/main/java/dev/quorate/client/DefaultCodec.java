package dev.quorate.client;

import dev.quorate.internal.mapping.CompositeKeys;
import dev.quorate.internal.mapping.JsonMapping;
import dev.quorate.internal.mapping.JsonSurrogates;
import dev.quorate.internal.mapping.MappedClass;
import dev.quorate.internal.mapping.MappingRules;
import dev.quorate.internal.mapping.RenamedFields;
import dev.quorate.internal.mapping.ReportedFields;
import dev.quorate.internal.mapping.TypeGraph;
import dev.quorate.internal.mapping.ValueComparison;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.DateTimeFeature;

/// The JSON of the nodes. A message is decoded again before it is sent, and refused if that changes
/// it. Thread-safe.
///
/// @param allowsUntyped see [ValueComparison#compare]; services accept that
record DefaultCodec(
        ObjectMapper mapper,
        JsonMapping classes,
        ValueComparison comparison,
        ObjectWriter writer,
        Map<Type, Reading> readings,
        boolean allowsUntyped)
        implements MessageCodec {
    /// Creates the codec without modules at its first use, because locks need none.
    static final class Standard {
        static final MessageCodec CODEC = of(List.of());

        private Standard() {}
    }

    /// @param whyUnreadable the cause and the remedy; empty if the reader can be used
    record Reading(ObjectReader reader, String whyUnreadable) {}

    static DefaultCodec of(List<JacksonModule> modules) {
        ObjectMapper mapper =
                ReportedFields.in(
                                JsonMapping.keepZones(
                                        JsonMapping.builder(
                                                StreamReadConstraints.builder(),
                                                modules,
                                                /* isExact= */ true)))
                        .disable(
                                DateTimeFeature.WRITE_DATES_AS_TIMESTAMPS,
                                DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS)
                        .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                        .build();
        JsonMapping classes = new JsonMapping(mapper);
        return new DefaultCodec(
                mapper,
                classes,
                new ValueComparison(classes),
                mapper.writer().withAttribute(CompositeKeys.MAPPER, mapper),
                new ConcurrentHashMap<>(),
                /* allowsUntyped= */ false);
    }

    DefaultCodec allowingUntyped() {
        return new DefaultCodec(
                mapper, classes, comparison, writer, readings, /* allowsUntyped= */ true);
    }

    /// @throws IllegalArgumentException if the type needs Jackson 2
    private Reading readingOf(Type type) {
        return readings.computeIfAbsent(
                type,
                _ -> {
                    MappingRules.requireJackson3(type);
                    return new Reading(
                            mapper.readerFor(mapper.constructType(type))
                                    .withAttribute(CompositeKeys.MAPPER, mapper),
                            new ReadableTypes(mapper).whyUnreadable(type));
                });
    }

    private String write(Object message) {
        try {
            return writer.writeValueAsString(message);
        } catch (JacksonException failure) {
            throw new IllegalArgumentException(
                    failure.getOriginalMessage() + JsonMapping.placeOf(failure), failure);
        }
    }

    /// @param unknown receives the fields that their classes lack
    private @Nullable Object read(String json, Type type, RenamedFields unknown) {
        try {
            return readingOf(type)
                    .reader()
                    .withAttribute(RenamedFields.class, unknown)
                    .readValue(json);
        } catch (JacksonException failure) {
            throw new IllegalArgumentException(failure.getOriginalMessage(), failure);
        }
    }

    @Override
    public String encode(@Nullable Object message) {
        if (message == null) {
            return "null";
        }
        Class<?> type =
                message instanceof Enum<?> constant
                        ? constant.getDeclaringClass()
                        : message.getClass();
        try {
            String why = readingOf(type).whyUnreadable();
            String json = write(message);
            if (why.isEmpty()) {
                // the arguments of a generic class are not known here
                boolean isLenient = allowsUntyped || type.getTypeParameters().length > 0;
                var difference =
                        comparison.compare(
                                message, read(json, type, new RenamedFields()), isLenient);
                if (difference != null) {
                    throw new IllegalArgumentException(difference.describe(type));
                }
            } else {
                requireAllWritten(type, why);
            }
            return json;
        } catch (IllegalArgumentException failure) {
            throw new IllegalArgumentException(
                    "the message cannot be written as JSON: " + failure.getMessage(), failure);
        }
    }

    /// The client need not be able to read a message, if it writes each field under its own name.
    private void requireAllWritten(Class<?> type, String why) {
        for (Class<?> one : TypeGraph.classesOf(type)) {
            MappedClass mapped = classes.describe(one);
            if (mapped.isBean()
                    && !Modifier.isAbstract(one.getModifiers())
                    && TypeGraph.fieldsOf(one).stream()
                            .anyMatch(field ->
                                    !mapped.writtenFields().contains(field.getName())
                                            && !mapped.ignores(field))) {
                throw new IllegalArgumentException(why);
            }
        }
    }

    @Override
    public void requireDecodable(Type type) {
        String why = readingOf(type).whyUnreadable();
        if (!why.isEmpty()) {
            throw new IllegalArgumentException(
                    "the reply " + type.getTypeName() + " could not be read: " + why);
        }
    }

    @Override
    public @Nullable Object decode(String json, Type type) {
        requireDecodable(type);

        String text = JsonSurrogates.unescape(json);
        try {
            RenamedFields unknown = new RenamedFields();
            Object value = read(text, type, unknown);
            unknown.check(classes, () -> read(text, Object.class, new RenamedFields()));
            return value;
        } catch (IllegalArgumentException failure) {
            throw new IllegalArgumentException(
                    "the JSON is no " + type.getTypeName() + ": " + failure.getMessage(), failure);
        }
    }
}
