package dev.quorate.spring;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.util.FileSystemUtils;

/// The beans of a [QuorateTest]. It has no stereotype, so that no component scan finds it.
final class TemporaryNodeConfiguration {
    /// Replaces the application's properties, and deletes the directory at the end.
    record TemporaryNode(QuorateNodeProperties properties) implements AutoCloseable {
        @Override
        public void close() throws IOException {
            FileSystemUtils.deleteRecursively(Path.of(properties.directory()));
        }
    }

    /// A test must not use the application's cluster, ports or archive.
    @Bean
    TemporaryNode quorateTemporaryNode(Environment environment) throws IOException {
        Map<String, String> settings = new TreeMap<>(Map.of("journal.segment", "16MiB"));
        Binder.get(environment)
                .bind("quorate.node.settings.limits", Bindable.mapOf(String.class, String.class))
                .ifBound(limits ->
                        limits.forEach((name, value) -> settings.put("limits." + name, value)));
        String directory = Files.createTempDirectory("quorate-test").toString();
        return new TemporaryNode(
                new QuorateNodeProperties(
                        directory, null, null, List.of(), settings, Duration.ofMinutes(5)));
    }
}
