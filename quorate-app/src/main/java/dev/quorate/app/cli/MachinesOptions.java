package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.engine.RowEngines;
import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.node.recovery.StoppedMachines;
import dev.quorate.service.Service;
import dev.quorate.service.Services;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The options that name the state machines of an application, and the loading of its classes.
final class MachinesOptions {
    @Option(
            names = "--machines",
            paramLabel = "CLASS#FIELD",
            description =
                    "For nodes inside an application: a static field with its Entities, Entity,"
                            + " Services, Service, RowEngines or StoppedMachines.")
    private String field = "";

    @Option(
            names = "--class-path",
            paramLabel = "PATH",
            description =
                    "The application's jars and directories, as for java; DIR/* names all jars"
                            + " there.")
    private String classPath = "";

    /// The named machines; null if none were named. Their class loader stays open.
    @Nullable StoppedMachines load() throws IOException {
        if (field.isEmpty()) {
            return null;
        }
        return switch (value()) {
            case StoppedMachines machines -> machines;
            case RowEngines engines -> engines.stopped();
            case Entities entities -> entities.stopped();
            case Entity<?> type -> Entities.of(type).stopped();
            case Services services -> StoppedMachines.inMemory(services);
            case Service<?, ?, ?> service -> StoppedMachines.inMemory(Services.of(service));
            case null, default ->
                    throw new CommandFailure(
                            field
                                    + " must be a static field with Entities, an Entity, a Service,"
                                    + " Services, RowEngines or StoppedMachines. For machines"
                                    + " without files, use StoppedMachines.inMemory(factory).");
        };
    }

    private @Nullable Object value() throws IOException {
        String[] names = field.split("#", -1);
        if (names.length != 2) {
            throw new CommandFailure(
                    "--machines takes a class and a field, such as com.acme.Bank#SERVICES, not "
                            + field
                            + ".");
        }
        ClassLoader loader = new URLClassLoader(urls(), MachinesOptions.class.getClassLoader());
        try {
            Field found = Class.forName(names[0], true, loader).getDeclaredField(names[1]);
            found.setAccessible(true);
            return Modifier.isStatic(found.getModifiers()) ? found.get(null) : null;
        } catch (ReflectiveOperationException | LinkageError missing) {
            throw new CommandFailure(
                    "%s cannot be loaded (%s): check its name, and --class-path."
                            .formatted(
                                    field, Objects.requireNonNullElse(missing.getCause(), missing)),
                    missing);
        }
    }

    private URL[] urls() throws IOException {
        List<URL> urls = new ArrayList<>();
        for (String entry : classPath.split(File.pathSeparator, -1)) {
            if (entry.endsWith("*")) {
                try (Stream<Path> files =
                        Files.list(Path.of(entry.substring(0, entry.length() - 1)))) {
                    for (Path jar :
                            files.filter(one -> one.toString().endsWith(".jar"))
                                    .sorted()
                                    .toList()) {
                        urls.add(jar.toUri().toURL());
                    }
                }
            } else if (!entry.isEmpty()) {
                urls.add(Path.of(entry).toRealPath().toUri().toURL());
            }
        }
        return urls.toArray(URL[]::new);
    }
}
