package dev.quorate.client;

import dev.quorate.mapping.MappedClass;
import dev.quorate.mapping.RenamedFields;
import dev.quorate.mapping.TypeGraph;
import dev.quorate.message.JsonSurrogates;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The JSON of the nodes, with the Jackson that the application has. A message is decoded again
/// before it is sent, and refused if that changes it. Thread-safe.
///
/// @param allowsUntyped see [ValueComparison#compare]; services accept that
record DefaultCodec(MapperChoice mappers, boolean allowsUntyped) implements MessageCodec {
    private static volatile @Nullable DefaultCodec instance;

    /// @throws IllegalStateException if the application has no Jackson
    static MessageCodec get() {
        DefaultCodec known = instance;
        if (known == null) {
            known = create();
            instance = known;
        }
        return known;
    }

    private static DefaultCodec create() {
        List<ClientMapper> versions = new ArrayList<>();
        if (isPresent("com.fasterxml.jackson.databind.ObjectMapper")) {
            versions.add(new Jackson2Mapper());
        }
        if (isPresent("tools.jackson.databind.ObjectMapper")) {
            // a library may bring version 2 without the modules that version 3 includes
            versions.add(
                    isPresent("com.fasterxml.jackson.datatype.jsr310.JavaTimeModule")
                                    && isPresent("com.fasterxml.jackson.datatype.jdk8.Jdk8Module")
                            ? versions.size()
                            : 0,
                    new Jackson3Mapper());
        }
        if (versions.isEmpty()) {
            throw new IllegalStateException(
                    "messages need JSON: add jackson-databind 2 or 3 to the dependencies, or give"
                            + " the builder a codec");
        }
        return new DefaultCodec(new MapperChoice(versions), /* allowsUntyped= */ false);
    }

    private static boolean isPresent(String name) {
        return DefaultCodec.class.getClassLoader().getResource(name.replace('.', '/') + ".class")
                != null;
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
        MapperChoice.Chosen chosen = mappers.of(type);
        try {
            String json = chosen.mapper().write(message);
            if (chosen.whyUnreadable().isEmpty()) {
                // the arguments of a generic class are not known here
                boolean isLenient = allowsUntyped || type.getTypeParameters().length > 0;
                var difference =
                        chosen.comparison()
                                .compare(
                                        message,
                                        chosen.mapper().read(json, type, new RenamedFields()),
                                        isLenient);
                if (difference != null) {
                    throw new IllegalArgumentException(difference.describe(type));
                }
            } else {
                requireAllWritten(type, chosen);
            }
            return json;
        } catch (IllegalArgumentException failure) {
            throw new IllegalArgumentException(
                    "the message cannot be written as JSON: " + failure.getMessage(), failure);
        }
    }

    /// The client need not be able to read a message, if it writes each field under its own name.
    private static void requireAllWritten(Class<?> type, MapperChoice.Chosen chosen) {
        for (Class<?> one : TypeGraph.classesOf(type)) {
            MappedClass mapped = chosen.mapper().describe(one);
            if (!chosen.mapper().whyDifferent(one).isEmpty()
                    || (mapped.isBean()
                            && !Modifier.isAbstract(one.getModifiers())
                            && TypeGraph.fieldsOf(one).stream()
                                    .anyMatch(field ->
                                            !mapped.writtenFields().contains(field.getName())
                                                    && !mapped.ignores(field)))) {
                throw new IllegalArgumentException(chosen.whyUnreadable());
            }
        }
    }

    @Override
    public void requireDecodable(Type type) {
        String why = mappers.of(type).whyUnreadable();
        if (!why.isEmpty()) {
            throw new IllegalArgumentException(
                    "the reply " + type.getTypeName() + " could not be read: " + why);
        }
    }

    @Override
    public @Nullable Object decode(String json, Type type) {
        requireDecodable(type);
        ClientMapper mapper = mappers.of(type).mapper();
        String text = JsonSurrogates.unescape(json);
        try {
            RenamedFields unknown = new RenamedFields();
            Object value = mapper.read(text, type, unknown);
            unknown.check(mapper, () -> mapper.read(text, Object.class, new RenamedFields()));
            return value;
        } catch (IllegalArgumentException failure) {
            throw new IllegalArgumentException(
                    "the JSON is no " + type.getTypeName() + ": " + failure.getMessage(), failure);
        }
    }
}
