package dev.quorate.node.json;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.Module;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import com.fasterxml.jackson.datatype.jsr310.JavaTimeModule;
import com.fasterxml.jackson.module.paramnames.ParameterNamesModule;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.ServiceConfigurationError;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps programs running that rely on Jackson modules on their class path, which an earlier
/// release registered. The modules are used only where the standard formats fail, so they change no
/// bytes of other programs. Thread-safe.
public final class ClassPathModules {
    private static final Logger LOG = LoggerFactory.getLogger(ClassPathModules.class);
    private static final Set<Class<?>> BUILT_IN =
            Set.of(Jdk8Module.class, JavaTimeModule.class, ParameterNamesModule.class);

    private final JsonFormats standard = new JsonFormats(List.of(), /* areFound= */ false, this);
    private final Set<String> logged = ConcurrentHashMap.newKeySet();

    /// Creates codecs with the standard formats, or else with the modules of the class path.
    ///
    /// @param name what the codecs are for, for the warning
    /// @throws IllegalArgumentException if a type cannot be stored in either way
    public <R> R define(String name, Function<JsonFormats, R> codecs) {
        try {
            return codecs.apply(standard);
        } catch (IllegalArgumentException refused) {
            List<Module> modules = find(Thread.currentThread().getContextClassLoader());
            if (modules.isEmpty()) {
                throw refused;
            }
            R defined = codecs.apply(formatsWith(modules));
            warn(name, modules);
            return defined;
        }
    }

    /// Reads data that a module has written for a type that the standard formats accept, too. The
    /// function returns null if no module helps.
    <T extends @Nullable Object> Function<Bytes, @Nullable T> reader(
            JsonFormats.Use use, JavaType type, String name) {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        AtomicReference<@Nullable Codec<T>> proven = new AtomicReference<>();
        return encoded -> {
            try {
                Codec<T> codec = proven.get();
                if (codec != null) {
                    return codec.decode(encoded);
                }
                List<Module> modules = find(loader);
                if (modules.isEmpty()) {
                    return null;
                }
                codec = formatsWith(modules).<T>codec(use, type, name).legacy();
                T value = codec.decode(encoded);
                proven.set(codec);
                warn(name, modules);
                return value;
            } catch (IllegalArgumentException _) {
                return null; // the caller reports its own failure
            }
        };
    }

    private static JsonFormats formatsWith(List<Module> modules) {
        return new JsonFormats(modules, /* areFound= */ true, /* fallback= */ null);
    }

    private static List<Module> find(@Nullable ClassLoader loader) {
        try {
            return ObjectMapper.findModules(loader).stream()
                    .filter(module -> !BUILT_IN.contains(module.getClass()))
                    .toList();
        } catch (ServiceConfigurationError broken) {
            LOG.warn("Jackson modules of the class path not used: {}", broken.toString());
            return List.of();
        }
    }

    private void warn(String name, List<Module> modules) {
        if (logged.add(name)) {
            String list =
                    modules.stream()
                            .map(module -> "new " + module.getClass().getName() + "()")
                            .collect(Collectors.joining(", "));
            LOG.warn(
                    "Jackson modules of the class path used for {}: every node needs the same ones."
                        + " Name them with Json.service(name, state, modules) or Json.codec(type,"
                        + " modules), where modules is List.of({})",
                    name,
                    list);
        }
    }
}
