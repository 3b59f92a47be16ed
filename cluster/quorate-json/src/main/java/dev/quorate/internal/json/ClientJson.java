package dev.quorate.internal.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quorate.internal.mapping.CompositeKeys;
import dev.quorate.internal.mapping.JsonMapping;
import dev.quorate.internal.mapping.MappingRules;
import dev.quorate.internal.mapping.TypeGraph;
import dev.quorate.internal.service.UnknownField;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.time.DateTimeException;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.util.ClassUtil;
import tools.jackson.databind.util.TokenBuffer;

/// Decodes the JSON of a client as one declared type, more strictly than stored data. The client
/// can choose only among the classes that this type permits (rule C6). Thread-safe.
public final class ClientJson<T extends @Nullable Object> {
    private static final String TYPE = MappingRules.TYPE_PROPERTY;

    private final ObjectMapper mapper;
    private final InputReader input;
    private final Class<?> declared;
    private final Set<String> names = new LinkedHashSet<>();
    private final boolean namesClasses;

    /// The classes of sealed types that have a field `type` of their own, beside the one that names
    /// them.
    private final Set<String> withTypeField;

    private ClientJson(ObjectReader strict) {
        mapper = (ObjectMapper) strict.getAttributes().getAttribute(CompositeKeys.MAPPER);
        input = InputReader.of(strict);
        declared = strict.getValueType().getRawClass();
        namesClasses = TypeCheck.of(mapper, strict.getValueType(), "a message").namesClasses();
        addNames(declared);
        JsonMapping classes = new JsonMapping(mapper);
        Set<Class<?>> all = TypeGraph.classesOf(declared);
        withTypeField =
                all.stream()
                        .filter(MappingRules::isHierarchy)
                        .flatMap(one -> Stream.of(one.getPermittedSubclasses()))
                        .filter(one ->
                                all.contains(one) && classes.describe(one).stored().contains(TYPE))
                        .map(Class::getSimpleName)
                        .collect(Collectors.toSet());
    }

    /// The decoder for the values of a codec; null unless that is one of [JsonFormats].
    public static <T extends @Nullable Object> @Nullable ClientJson<T> of(Codec<T> codec) {
        return codec.strict() instanceof JsonCodec<T> json ? new ClientJson<>(json.reader()) : null;
    }

    private void addNames(Class<?> type) {
        names.add(type == Void.class ? "" : type.getSimpleName());
        if (MappingRules.isHierarchy(type)) {
            Stream.of(type.getPermittedSubclasses()).forEach(this::addNames);
        }
    }

    /// The simple names of the type and of its permitted classes; the empty name for [Void].
    public Set<String> names() {
        return Collections.unmodifiableSet(names);
    }

    /// Decodes a message.
    ///
    /// @param name one of [#names]
    /// @throws IllegalArgumentException with the reason why it is none
    public T decode(String name, Bytes json) {
        if (namesClasses) {
            throw new IllegalArgumentException(
                    "its type has a Class or a type id that names a class, which a client must not"
                            + " choose; use a sealed interface");
        }
        try (JsonParser in = parserOf(name, json)) {
            T value = reader().readValue(in);
            if (value == null && declared != Void.class) {
                throw new IllegalArgumentException("it is null");
            }
            return value;
        } catch (JacksonException
                | UnknownField
                | DateTimeException
                | ArithmeticException failure) {
            throw new IllegalArgumentException(causeOf(failure), failure);
        }
    }

    /// Adds the property that selects a permitted class, and keeps the text of all numbers.
    private JsonParser parserOf(String name, Bytes json) {
        input.requireSmallTokens(json);
        if (!withTypeField.isEmpty()) {
            requireNoDuplicates(json);
        }
        JsonParser source = reader().createParser(json.toByteArray());
        if (!MappingRules.isHierarchy(declared)
                || name.equals(declared.getSimpleName())
                || declared.isAnnotationPresent(JsonTypeInfo.class)) {
            return source;
        }
        try (source;
                TokenBuffer tagged = TokenBuffer.forBuffering(source, source.objectReadContext())) {
            if (source.nextToken() != JsonToken.START_OBJECT) {
                throw new StreamReadException(source, "it is not an object");
            }
            tagged.writeStartObject();
            tagged.writeStringProperty(TYPE, name);
            while (source.nextToken() == JsonToken.PROPERTY_NAME) {
                if (!source.currentName().equals(TYPE) || withTypeField.contains(name)) {
                    tagged.copyCurrentStructure(source);
                } else if (!name.equals(source.nextStringValue())) {
                    throw new StreamReadException(source, "its \"type\" names another message");
                }
            }
            tagged.writeEndObject();
            if (source.nextToken() != null) {
                throw new StreamReadException(source, "there is text after it");
            }
            return tagged.asParser(source.objectReadContext());
        }
    }

    private ObjectReader reader() {
        return withTypeField.isEmpty()
                ? input.reader()
                : input.reader().without(StreamReadFeature.STRICT_DUPLICATE_DETECTION);
    }

    /// In place of the parser's check: the `type` that begins an object and names such a class does
    /// not count.
    private void requireNoDuplicates(Bytes json) {
        ArrayDeque<Set<String>> objects = new ArrayDeque<>();
        try (JsonParser in = reader().createParser(json.toByteArray())) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token == JsonToken.START_OBJECT) {
                    objects.push(new HashSet<>());
                } else if (token == JsonToken.END_OBJECT) {
                    objects.pop();
                } else if (token == JsonToken.PROPERTY_NAME
                        && !objects.element().add(in.currentName())) {
                    throw new StreamReadException(in, "Duplicate field '" + in.currentName() + "'");
                } else if (token == JsonToken.VALUE_STRING
                        && TYPE.equals(in.currentName())
                        && objects.element().equals(Set.of(TYPE))
                        && withTypeField.contains(in.getString())) {
                    objects.element().clear();
                    objects.element().add(TYPE + " of the class");
                }
            }
        }
    }

    private static String causeOf(Exception failure) {
        if (ClassUtil.getRootCause(failure) instanceof UnknownField unknown) {
            // the rest of that message is advice for operators
            return String.valueOf(unknown.getMessage()).replaceFirst("\"\\. Run .*", "\"");
        }
        return failure instanceof JacksonException malformed
                ? JsonCodec.cause(malformed)
                : String.valueOf(failure.getMessage());
    }
}
