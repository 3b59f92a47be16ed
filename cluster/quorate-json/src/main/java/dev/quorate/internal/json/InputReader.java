package dev.quorate.internal.json;

import dev.quorate.internal.mapping.CompositeKeys;
import dev.quorate.types.Bytes;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.util.ClassUtil;

/// The reader with [ExactValues] for the requests of one type. It is an attribute of that type's
/// ordinary reader, and is built at its first use. Thread-safe.
final class InputReader {
    /// An exponent of fewer digits cannot exceed the limit, unless the number is long as well.
    private static final int EXPONENT_DIGITS = 3;

    private final ObjectMapper lenient;
    private final JavaType type;
    private volatile @Nullable ObjectReader exact;

    InputReader(ObjectMapper lenient, JavaType type) {
        this.lenient = lenient;
        this.type = type;
    }

    static InputReader of(ObjectReader ordinary) {
        return (InputReader) ordinary.getAttributes().getAttribute(InputReader.class);
    }

    ObjectReader reader() {
        ObjectReader known = exact;
        if (known == null) {
            ObjectMapper mapper = ExactValues.copyOf(lenient);
            known =
                    mapper.readerFor(type)
                            .withAttribute(CompositeKeys.MAPPER, mapper)
                            .with(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                            .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION);
            exact = known;
        }
        return known;
    }

    /// Checks the numbers without quotes, also those for the application's own deserializers.
    ///
    /// @throws NumberTooLarge if one exceeds the limits
    void requireSmallTokens(Bytes json) {
        if (!mayHaveLargeNumber(json)) {
            return;
        }
        try (JsonParser in = reader().createParser(json.toByteArray())) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token.isNumeric()) {
                    InputScalars.require(BigDecimal.class, in.getString());
                }
            }
        }
    }

    /// Checks all numbers of a request that this node has encoded, also strings and keys of maps.
    ///
    /// @throws NumberTooLarge if one exceeds the limits
    void requireSmallNumbers(Bytes json) {
        if (!mayHaveLargeNumber(json)) {
            return;
        }
        try {
            requireSmallTokens(json);
            var _ =
                    reader().without(EnumFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                            .readValue(json.toByteArray());
        } catch (RuntimeException failure) {
            // the ordinary reader decides on all other failures
            if (ClassUtil.getRootCause(failure) instanceof NumberTooLarge tooLarge) {
                throw tooLarge;
            }
        }
    }

    /// Spares nearly all requests a second parse.
    private static boolean mayHaveLargeNumber(Bytes json) {
        int left = InputScalars.DIGITS_MAX / 2;
        for (int i = 0; i < json.length() && left > 0; i++) {
            byte next = json.at(i);
            if (next >= '0' && next <= '9') {
                left--;
            } else if (next == 'e' || next == 'E') {
                left = EXPONENT_DIGITS;
            } else if (next != '+' && next != '-' && next != '.') {
                left = InputScalars.DIGITS_MAX / 2;
            }
        }
        return left == 0;
    }
}
