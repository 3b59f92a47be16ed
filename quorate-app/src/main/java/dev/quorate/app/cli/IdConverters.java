package dev.quorate.app.cli;

import dev.quorate.internal.node.config.IdText;
import java.util.function.Supplier;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Converters for the ids in options and parameters.
final class IdConverters {
    private IdConverters() {}

    /// Gives picocli the message of a parser without the name of its exception.
    static <T> T converted(Supplier<T> parser) {
        try {
            return parser.get();
        } catch (IllegalArgumentException invalid) {
            throw new TypeConversionException(invalid.getMessage());
        }
    }

    static final class OfNode implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return converted(() -> IdText.NODE.parse(text));
        }
    }

    static final class OfGroup implements ITypeConverter<Long> {
        @Override
        public Long convert(String text) {
            return converted(() -> IdText.GROUP.parse(text));
        }
    }
}
