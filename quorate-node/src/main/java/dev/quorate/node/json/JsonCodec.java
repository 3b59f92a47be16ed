package dev.quorate.node.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.quorate.service.Codec;
import dev.quorate.service.UnknownField;
import dev.quorate.types.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The JSON of one type.
///
/// @param older null if this is the codec for older releases
/// @param stricter null if this is the strict codec, or that for older releases
/// @param marks wraps a generator
/// @param values null if they need no check
/// @param fallback decodes data that the reader cannot; gives null if it cannot either
record JsonCodec<T extends @Nullable Object>(
        ObjectReader reader,
        ObjectWriter writer,
        Evolution evolution,
        @Nullable Codec<T> older,
        @Nullable Codec<T> stricter,
        UnaryOperator<JsonGenerator> marks,
        @Nullable ValueCheck values,
        Function<Bytes, @Nullable T> fallback)
        implements Codec<T> {
    /// How the type relates to those of other versions of the program.
    ///
    /// @param format see [Codec#format]
    /// @param content writes only the properties that are in use
    record Evolution(SinceVersions versions, long format, ObjectWriter content) {}

    @Override
    public Bytes encode(T value) {
        Bytes encoded = encodeUnchecked(value);
        try {
            if (values != null) {
                values.check(value, reader.getValueType());
            }
        } catch (IOException failure) {
            throw new IllegalArgumentException(
                    "cannot be written as JSON: " + cause(failure), failure);
        }
        return encoded;
    }

    @Override
    public Bytes encodeUnchecked(T value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(writer, value, bytes);
        return Bytes.wrap(bytes.toByteArray());
    }

    private void write(ObjectWriter with, T value, OutputStream target) {
        try (JsonGenerator out = marks.apply(with.createGenerator(target))) {
            with.writeValue(out, value);
        } catch (IOException failure) {
            throw new IllegalArgumentException(
                    "cannot be written as JSON: " + cause(failure), failure);
        }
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
            if (ClassUtil.getRootCause(failure) instanceof UnknownField unknown) {
                throw unknown;
            }
            T other = fallback.apply(encoded);
            if (other != null) {
                return other;
            }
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
    public long digestOfContent(T value) {
        JsonDigest digest = new JsonDigest();
        write(evolution.content(), value, digest);
        return digest.value();
    }

    @Override
    public long format(int serviceVersion) {
        return evolution.format();
    }

    @Override
    public int version() {
        return evolution.versions().newest();
    }

    @Override
    public int versionOf(T value) {
        return evolution.versions().of(value);
    }

    @Override
    public Codec<T> legacy() {
        return older == null ? this : older;
    }

    @Override
    public Codec<T> strict() {
        return stricter == null ? this : stricter;
    }
}
