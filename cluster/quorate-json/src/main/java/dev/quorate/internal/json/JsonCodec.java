package dev.quorate.internal.json;

import dev.quorate.api.StateMachine.SnapshotReader;
import dev.quorate.api.StateMachine.SnapshotWriter;
import dev.quorate.internal.mapping.CompositeKeys;
import dev.quorate.internal.mapping.JsonMapping;
import dev.quorate.internal.mapping.JsonSurrogates;
import dev.quorate.internal.mapping.RenamedFields;
import dev.quorate.internal.mapping.ValueComparison;
import dev.quorate.internal.olddata.PastFeature;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.internal.service.UnknownField;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.LongToIntFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.TokenStreamFactory;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.deser.DeserializationContextExt;
import tools.jackson.databind.util.ClassUtil;

/// The JSON of one type.
///
/// @param older null if this is the codec for older releases
/// @param stricter null if this is the strict codec, or that for older releases
/// @param marks wraps a generator; null for no marks
/// @param values null if they need no check

record JsonCodec<T extends @Nullable Object>(
        ObjectReader reader,
        ObjectWriter writer,
        Evolution evolution,
        @Nullable Codec<T> older,
        @Nullable Codec<T> stricter,
        @Nullable UnaryOperator<JsonGenerator> marks,
        @Nullable ValueCheck values,
        Exactness<T> exactness)
        implements ExactCodec<T> {
    /// An attribute of readers that need neither their source nor a table of names of their own.
    static final Object FIXED_NAMES = new Object();

    /// An attribute of the readers of [#withAnyText].
    private static final Object ANY_TEXT = new Object();

    /// An attribute of the readers of [#withoutTruncation].
    private static final Object WHOLE_NUMBERS = new Object();

    /// An attribute of readers that skip the fields which their classes lack.
    static final Object SKIPS_UNKNOWN = new Object();

    /// An attribute of the readers of replies: the [JsonMapping] for [RenamedFields].
    static final Object REPLY_CLASSES = new Object();

    /// How the type relates to those of other versions of the program.
    ///
    /// @param format see [Codec#format]
    /// @param content writes only the properties that are in use
    /// @param beans the classes that [#fieldsOf] has described
    /// @param id differs between all codecs of this JVM that are not variants of one
    record Evolution(
            SinceVersions versions,
            long format,
            ObjectWriter content,
            Map<Class<?>, Optional<BeanFields>> beans,
            long id) {}

    ObjectMapper mapper() {
        return (ObjectMapper) reader.getAttributes().getAttribute(CompositeKeys.MAPPER);
    }

    Optional<BeanFields> fieldsOf(Class<?> type) {
        return evolution.beans().computeIfAbsent(type, _ -> BeanFields.of(mapper(), type));
    }

    /// Whether a value has exactly this encoding.
    boolean hasEncoding(T value, Bytes encoded) {
        final class Comparison extends OutputStream {
            int at;

            @Override
            public void write(int one) {
                at = at >= 0 && at < encoded.length() && encoded.at(at) == (byte) one ? at + 1 : -1;
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                boolean isEqual =
                        at >= 0
                                && length <= encoded.length() - at
                                && encoded.asBuffer()
                                        .slice(at, length)
                                        .equals(ByteBuffer.wrap(bytes, offset, length));
                at = isEqual ? at + length : -1;
            }
        }
        Comparison comparison = new Comparison();
        write(writer, value, comparison);
        return comparison.at == encoded.length();
    }

    /// Like [#decode], also if the JSON has fields that the classes lack.
    T decodeWithoutUnknown(Bytes encoded) {
        try {
            return decode(encoded);
        } catch (UnknownField _) {
            return withReader(SKIPS_UNKNOWN, exactness).decode(encoded);
        }
    }

    @Override
    public Bytes encode(T value) {
        Bytes encoded = encodeUnchecked(value);
        check(value);
        return encoded;
    }

    @Override
    public Bytes encodeRequest(T value) {
        Bytes encoded = encodeUnchecked(value);
        InputReader.of(reader).requireSmallNumbers(encoded);
        check(value);
        return encoded;
    }

    @Override
    public void encodeTo(T value, SnapshotWriter out) {
        write(
                writer,
                value,
                new OutputStream() {
                    @Override
                    public void write(int one) {
                        write(new byte[] {(byte) one}, 0, 1);
                    }

                    @Override
                    public void write(byte[] bytes, int offset, int length) {
                        out.write(bytes, offset, length);
                    }
                });
        check(value);
    }

    private void check(T value) {
        try {
            if (values != null) {
                values.check(value, reader.getValueType());
            }
        } catch (IOException | JacksonException failure) {
            throw new IllegalArgumentException(
                    "cannot be written as JSON: " + cause(failure), failure);
        }
    }

    @Override
    public Bytes encodeUnchecked(T value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        write(writer, value, bytes);
        return Bytes.wrap(bytes.toByteArray());
    }

    private void write(ObjectWriter with, T value, OutputStream target) {
        try {
            if (marks == null) {
                with.writeValue(target, value);
                return;
            }
            try (JsonGenerator out = marks.apply(with.createGenerator(target))) {
                with.writeValue(out, value);
            }
        } catch (JacksonException failure) {
            throw new IllegalArgumentException(
                    "cannot be written as JSON: " + cause(failure), failure);
        }
    }

    @Override
    public T decode(Bytes encoded) {
        return decode(encoded, reader.getAttributes().getAttribute(WHOLE_NUMBERS) != null);
    }

    /// @param isWhole whether it refuses numbers that it would truncate
    T decode(Bytes encoded, boolean isWhole) {
        byte[] source = encoded.toByteArray();
        ObjectReader own = readerOf(at -> at < source.length ? source[(int) at] : -1);
        try {
            if (!(own.getAttributes().getAttribute(REPLY_CLASSES) instanceof JsonMapping classes)) {
                return read(own, source, isWhole);
            }
            RenamedFields unknown = new RenamedFields();
            T value = read(own.withAttribute(RenamedFields.class, unknown), source, isWhole);
            unknown.check(classes, () -> own.forType(Object.class).readValue(source));
            return value;
        } catch (JacksonException failure) {
            return decodeAfter(failure, () -> encoded);
        }
    }

    private T read(ObjectReader own, byte[] source, boolean isWhole) {
        if (!isWhole && hasFixedNames()) {
            return own.readValue(source);
        }
        try (JsonParser in = parser((factory, context) -> factory.createParser(context, source))) {
            return own.readValue(isWhole ? new WholeNumbers(in) : in);
        }
    }

    @Override
    public T decodeFrom(Supplier<SnapshotReader> source) {
        RecentInput recent = new RecentInput(source.get());
        try (JsonParser in = parser((factory, context) -> factory.createParser(context, recent))) {
            return readerOf(recent::at).readValue(in);
        } catch (JacksonException failure) {
            return decodeAfter(
                    failure,
                    () -> {
                        ByteArrayOutputStream all = new ByteArrayOutputStream();
                        transfer(source.get(), all::write);
                        return Bytes.wrap(all.toByteArray());
                    });
        }
    }

    @Override
    public long digestFrom(SnapshotReader in) {
        JsonDigest digest = new JsonDigest();
        transfer(in, digest::write);
        return digest.value();
    }

    private static void transfer(SnapshotReader in, SnapshotWriter out) {
        byte[] piece = new byte[8_192];
        for (int count = 0; count >= 0; count = in.read(piece, 0, piece.length)) {
            out.write(piece, 0, count);
        }
    }

    private boolean hasFixedNames() {
        return reader.getAttributes().getAttribute(FIXED_NAMES) != null;
    }

    private ObjectReader readerOf(LongToIntFunction source) {
        return hasFixedNames() ? reader : reader.withAttribute(OrderReader.SOURCE, source);
    }

    private JsonParser parser(
            BiFunction<TokenStreamFactory, ObjectReadContext, JsonParser> create) {
        // parsers of one factory share a table of names, and each copies it to add the key of a map
        TokenStreamFactory shared = reader.parserFactory();
        DeserializationContextExt context = mapper()._deserializationContext();
        return context.assignAndReturnParser(
                create.apply(hasFixedNames() ? shared : shared.copy(), context));
    }

    private T decodeAfter(JacksonException failure, Supplier<Bytes> encoded) {
        if (reader.getAttributes().getAttribute(ANY_TEXT) == null
                || !(ClassUtil.getRootCause(failure) instanceof StreamReadException)) {
            throw unreadable(failure);
        }
        String json = JsonSurrogates.unescape(encoded.get().toUtf8());
        try (JsonParser in = parser((factory, context) -> factory.createParser(context, json))) {
            return readerOf(at -> at < json.length() ? json.charAt((int) at) : -1).readValue(in);
        } catch (JacksonException again) {
            throw unreadable(again);
        }
    }

    private static RuntimeException unreadable(JacksonException failure) {
        return ClassUtil.getRootCause(failure) instanceof UnknownField unknown
                ? unknown
                : new IllegalArgumentException(
                        "cannot be read as JSON: " + cause(failure), failure);
    }

    static String cause(Exception failure) {
        return failure instanceof JacksonException json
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

    @Override
    public Codec<T> withAnyText() {
        return withReader(ANY_TEXT, exactness.with(other -> ExactCodec.of(other).withAnyText()));
    }

    @Override
    public Codec<T> withoutTruncation() {
        return withReader(
                WHOLE_NUMBERS, exactness.with(other -> ExactCodec.of(other).withoutTruncation()));
    }

    private Codec<T> withReader(Object attribute, Exactness<T> checks) {
        return new JsonCodec<T>(
                reader.withAttribute(attribute, true),
                writer,
                evolution,
                older,
                stricter,
                marks,
                values,
                checks);
    }

    @Override
    public Codec<T> deterministic() {
        return new JsonCodec<T>(
                reader,
                writer.withAttribute(SortingWriter.Scope.class, SortingWriter.Scope.UNORDERED),
                evolution,
                null,
                null,
                marks,
                values == null ? null : values.allowingShared(),
                exactness.with(Codec::deterministic));
    }

    @Override
    public Codec<T> inClusterVersion(int version) {
        return PastFeature.EXACT_JSON.isIn(version) == (exactness.comparison() != null)
                ? this
                : exactness.counterpart().get();
    }

    @Override
    public boolean isLossless() {
        return exactness.isLossless();
    }

    @Override
    public String difference(T written, T read, boolean allowsUntyped) {
        ValueComparison comparison = exactness.comparison();
        var found = comparison == null ? null : comparison.compare(written, read, allowsUntyped);
        return found == null
                ? ""
                : found.describe(written == null ? Object.class : written.getClass());
    }
}
