package dev.quorate.node.json;

import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.OutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.invoke.SerializedLambda;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Finds out from its bytecode whether a function of the application may give different results for
/// one argument.
///
/// @hidden
public final class PureFunctions {
    private PureFunctions() {}

    /// Whether the function, or a method in its jar that it uses, reads a clock, random numbers or
    /// the machine's time zone.
    public static boolean dependsOnSurroundings(Serializable function) {
        return codeOf(function).dependsOnSurroundings();
    }

    /// The configuration that the function reads, and the numbers and strings that it has captured;
    /// empty for none.
    public static String configurationOf(Serializable function) {
        SerializedLambda lambda = describe(function);
        return codeOf(function).configuration()
                + (lambda == null
                        ? ""
                        : IntStream.range(0, lambda.getCapturedArgCount())
                                .mapToObj(
                                        i -> ConfigurationReads.plainText(lambda.getCapturedArg(i)))
                                .collect(Collectors.joining(",")));
    }

    private static CodeHash codeOf(Serializable function) {
        Class<?> type = function.getClass();
        SerializedLambda lambda = describe(function);
        if (lambda == null) {
            return CodeHash.of(type, "apply"::equals);
        }
        try {
            Class<?> owner =
                    Class.forName(
                            lambda.getImplClass().replace('/', '.'),
                            /* initialize= */ false,
                            type.getClassLoader());
            return CodeHash.of(owner, lambda.getImplMethodName()::equals);
        } catch (ClassNotFoundException impossible) {
            throw new IllegalStateException("a lambda has no class", impossible);
        }
    }

    /// Serialization is the only access to a lambda that a module need not allow. Nothing is
    /// written.
    private static @Nullable SerializedLambda describe(Serializable function) {
        try (Describer out = new Describer()) {
            out.writeObject(function);
            return out.found;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static final class Describer extends ObjectOutputStream {
        private @Nullable SerializedLambda found;

        Describer() throws IOException {
            super(OutputStream.nullOutputStream());
            enableReplaceObject(true);
        }

        @Override
        protected @Nullable Object replaceObject(Object object) {
            found = object instanceof SerializedLambda lambda ? lambda : null;
            return null;
        }
    }
}
