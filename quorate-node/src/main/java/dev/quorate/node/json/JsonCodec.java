package dev.quorate.node.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The JSON of one type.
///
/// @param older null if this is the codec for older releases
/// @param marks wraps a generator
record JsonCodec<T extends @Nullable Object>(
        ObjectReader reader,
        ObjectWriter writer,
        SinceVersions versions,
        @Nullable Codec<T> older,
        UnaryOperator<JsonGenerator> marks)
        implements Codec<T> {
    static <T extends @Nullable Object> Codec<T> of(
            ObjectMapper mapper,
            JavaType type,
            SinceVersions versions,
            @Nullable Codec<T> older,
            UnaryOperator<JsonGenerator> marks) {
        return new JsonCodec<>(
                mapper.readerFor(type).withAttribute(CompositeKeys.MAPPER, mapper),
                mapper.writerFor(type).withAttribute(CompositeKeys.MAPPER, mapper),
                versions,
                older,
                marks);
    }

    @Override
    public Bytes encode(T value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonGenerator out = marks.apply(writer.createGenerator(bytes))) {
            writer.writeValue(out, value);
        } catch (IOException failure) {
            throw new IllegalArgumentException(
                    "cannot be written as JSON: " + cause(failure), failure);
        }
        return Bytes.wrap(bytes.toByteArray());
    }

    @Override
    public T decode(Bytes encoded) {
        byte[] source = encoded.toByteArray();
        // parsers of one factory share a table of names, and each copies it to add the key of a map
        JsonFactory shared = reader.getFactory();
        JsonFactory own = shared.copy().setCodec(shared.getCodec());
        try {
            return reader.with(own).withAttribute(OrderReader.SOURCE, source).readValue(source);
        } catch (IOException failure) {
            throw new IllegalArgumentException(
                    "cannot be read as JSON: " + cause(failure), failure);
        }
    }

    private static String cause(IOException failure) {
        return failure instanceof JsonProcessingException json
                ? json.getOriginalMessage()
                : String.valueOf(failure.getMessage());
    }

    @Override
    public long digest(Bytes encoded) {
        return JsonDigest.of(encoded);
    }

    @Override
    public int version() {
        return versions.newest();
    }

    @Override
    public int versionOf(T value) {
        return versions.of(value);
    }

    @Override
    public Codec<T> legacy() {
        return older == null ? this : older;
    }
}
