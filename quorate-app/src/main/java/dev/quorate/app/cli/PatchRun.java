package dev.quorate.app.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.AdminRequests.EntityPatch;
import dev.quorate.internal.admin.http.RepairService;
import dev.quorate.internal.admin.http.RepairService.PatchedEntity;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.types.PrintableText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MappingIterator;
import tools.jackson.databind.SequenceWriter;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.json.JsonMapper;

/// One run of `quorate entity --patch`: a dry run of all patches, and then their application to the
/// revisions that it has shown. The plan between them is in a temporary file.
final class PatchRun implements AutoCloseable {
    /// What a request needs beside its texts, for itself and for each entity.
    private static final int OVERHEAD_BYTES = 256;

    private static final int ENTRY_OVERHEAD_BYTES = 16;
    private static final String PATCHED = "patched";

    private static final JsonMapper LINES =
            JsonMapper.builderWithJackson2Defaults()
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .disable(StreamReadFeature.AUTO_CLOSE_SOURCE)
                    .build();

    private final AdminOptions options;
    private final String type;
    private final @Nullable String shared;
    private final ProgressLines progress;
    private final FileChannel plan;
    private final SequenceWriter planned;
    private final List<EntityPatch> batch = new ArrayList<>();
    private final Map<String, Long> counts = new TreeMap<>();
    private int batchBytes;
    private boolean isDryRun = true;

    /// @param shared the patch of the entities that have none of their own
    PatchRun(AdminOptions options, String type, @Nullable String shared) throws IOException {
        this.options = options;
        this.type = type;
        this.shared = shared;
        progress = new ProgressLines(options.errors());
        // where the system allows it, the file has no name from here on, and so outlasts no kill
        plan =
                FileChannel.open(
                        Files.createTempFile("quorate-patch", ".json"),
                        READ,
                        WRITE,
                        DELETE_ON_CLOSE);
        planned = LINES.writer().writeValues(Channels.newOutputStream(plan));
    }

    /// Adds an entity to the dry run.
    void add(EntityPatch entity) {
        int room =
                RepairService.REQUEST_BYTES_MAX
                        - OVERHEAD_BYTES
                        - bytesOf(List.of(type, String.valueOf(shared)));
        int bytes = bytesOf(entity) + ENTRY_OVERHEAD_BYTES;
        // the second pass adds the revision
        if (bytes + (isDryRun ? OVERHEAD_BYTES : 0) > room) {
            throw new CommandFailure(
                    "The key and patch of %s exceed 15 KiB, and nothing was changed: patch fewer fields at a time."
                            .formatted(entity.key()));
        }
        if (batchBytes + bytes > room) {
            send();
            progress.show(summary());
        }
        batch.add(entity);
        batchBytes += bytes;
    }

    private static int bytesOf(Object part) {
        return ReportJson.write(part).getBytes(UTF_8).length;
    }

    /// Adds the entities of JSON Lines to the dry run.
    void addLines(InputStream source) {
        try (JsonParser in = LINES.createParser(source)) {
            while (in.nextToken() != null) {
                int number = in.currentTokenLocation().getLineNr();
                add(entityOf(in.readValueAsTree(), number));
            }
        } catch (JacksonException malformed) {
            TokenStreamLocation at = malformed.getLocation();
            throw new CommandFailure(
                    "The patches are no JSON Lines%s, and nothing was changed: %s."
                            .formatted(
                                    at == null ? "" : " in line " + at.getLineNr(),
                                    malformed.getOriginalMessage()),
                    malformed);
        }
    }

    private static EntityPatch entityOf(JsonNode line, int number) {
        JsonNode revision = line.path("revision");
        if (!line.path("key").isString()
                || !line.has("patch")
                || line.size() != (revision.isString() ? 3 : 2)) {
            throw new CommandFailure(
                    ("Line %d must be an object with the text \"key\", a \"patch\", and at most a"
                                    + " \"revision\". Nothing was changed.")
                            .formatted(number));
        }
        return new EntityPatch(
                line.path("key").asString(),
                revision.isString() ? revision.asString() : null,
                line.path("patch").toString());
    }

    private void send() {
        var request = new AdminRequests.EntityPatches(type, isDryRun, shared, List.copyOf(batch));
        List<PatchedEntity> results =
                options.first((client, node) -> client.call(node, AdminApi.ENTITIES_PATCH, request))
                        .entities();
        for (int i = 0; i < results.size(); i++) {
            PatchedEntity one = results.get(i);
            counts.merge(one.status(), 1L, Long::sum);
            if (isDryRun && one.status().equals(PATCHED)) {
                planned.write(new EntityPatch(one.key(), one.revision(), batch.get(i).patch()));
            }
        }
        var _ =
                options.printLines(
                        results.stream()
                                .filter(one ->
                                        !one.status().equals("unchanged")
                                                && (isDryRun || !one.status().equals(PATCHED)))
                                .map(this::lineOf));
        batch.clear();
        batchBytes = 0;
    }

    private String lineOf(PatchedEntity one) {
        if (options.isJson()) {
            return LINES.writeValueAsString(one);
        }
        String details = String.join("; ", one.details());
        return PrintableText.line(
                one.key()
                        + ": "
                        + switch (one.status()) {
                            case PATCHED -> details;
                            case "conflict" -> "skipped, because it has changed meanwhile";
                            case "missing" -> "skipped, because it does not exist";
                            default -> one.status() + ": " + details;
                        });
    }

    private long count(String status) {
        return counts.getOrDefault(status, 0L);
    }

    private String summary() {
        return "%s: %d; unchanged: %d; skipped: %d; invalid or failed: %d."
                .formatted(
                        isDryRun ? "To patch" : "Patched",
                        count(PATCHED),
                        count("unchanged"),
                        count("conflict") + count("missing"),
                        count("invalid") + count("failed"));
    }

    /// Ends the dry run, and applies its plan unless that is all.
    ///
    /// @return the exit code: 1 if an entity was left out
    int finish(boolean applies, Confirmation confirmation) throws IOException {
        send(); // also without entities, so that the type is checked
        options.errors().println(summary());
        if (count("invalid") + count("failed") > 0) {
            throw new CommandFailure(
                    "Nothing was changed: correct the patch, or leave these entities out.");
        }
        if (applies && count(PATCHED) > 0) {
            confirmation.require("Patch %d entities of type %s?".formatted(count(PATCHED), type));
            planned.flush();
            counts.remove(PATCHED);
            isDryRun = false;
            try (MappingIterator<EntityPatch> all =
                    LINES.readerFor(EntityPatch.class)
                            .readValues(Channels.newInputStream(plan.position(0)))) {
                all.forEachRemaining(this::add);
            }
            send();
            options.errors().println(summary());
        }
        return Set.of(PATCHED, "unchanged").containsAll(counts.keySet()) ? 0 : 1;
    }

    @Override
    public void close() throws IOException {
        plan.close();
    }
}
