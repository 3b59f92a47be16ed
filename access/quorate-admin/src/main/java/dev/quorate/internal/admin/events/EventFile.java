package dev.quorate.internal.admin.events;

import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

/// The file `events` of a node: one JSON object on each line. It is replaced as a whole, so a crash
/// or a full disk leaves the previous list.
record EventFile(Path file) implements EventLog.Storage {
    private static final int BYTES_MAX = 8 << 20;

    private static final ObjectMapper JSON =
            JsonMapper.builderWithJackson2Defaults()
                    .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .build();

    @Override
    public List<ClusterEvent> load() throws IOException {
        String text;
        try (InputStream in = Files.newInputStream(file)) {
            text = new String(in.readNBytes(BYTES_MAX), StandardCharsets.UTF_8);
        } catch (NoSuchFileException _) {
            return List.of();
        }
        List<ClusterEvent> events = new ArrayList<>();
        for (String line : text.lines().filter(one -> one.startsWith("{")).toList()) {
            try {
                events.add(JSON.readValue(line, ClusterEvent.class));
            } catch (JacksonException _) {
                // a damaged line costs one event
            }
        }
        return List.copyOf(events);
    }

    @Override
    public void save(List<ClusterEvent> events) throws IOException {
        StringBuilder text = new StringBuilder();
        for (ClusterEvent event : events) {
            text.append(JSON.writeValueAsString(event)).append('\n');
        }
        DurableFiles.replace(file, Bytes.utf8(text.toString()), Readers.ALL);
    }
}
