package dev.quorate.app.cli;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import dev.quorate.admin.http.AdminApi;
import dev.quorate.admin.http.AdminRequests;
import dev.quorate.admin.http.EntitiesService;
import dev.quorate.app.cluster.CommandFailure;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `quorate entity`: one entity of an application as JSON, or the sizes of all types.
@Command(
        name = "entity",
        description =
                "Prints an application's entity as JSON, with its value, timer and collections;"
                        + " this needs the role admin. Without arguments, lists the sizes of all"
                        + " types.")
public final class EntityCommand implements Callable<Integer> {
    private static final JsonMapper EXACT =
            JsonMapper.builder()
                    .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
                    .build();

    @Mixin private AdminOptions options = new AdminOptions();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "TYPE",
            description = "The name of the entity's type.")
    private @Nullable String type;

    @Parameters(index = "1", arity = "0..1", paramLabel = "KEY", description = "Its key.")
    private @Nullable String key;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "Elements of each collection; 100 by default.")
    private @Nullable Integer limit;

    @Override
    public Integer call() throws IOException {
        if (type == null) {
            listSizes();
            return 0;
        }
        if (key == null) {
            throw new CommandFailure("Name the entity's key, too: quorate entity TYPE KEY.");
        }
        String json =
                options.first((client, node) ->
                                client.call(
                                        node,
                                        AdminApi.ENTITY_SHOW,
                                        new AdminRequests.EntitySelection(type, key, limit)))
                        .json();
        options.useJson();
        options.print(EXACT.readTree(json), "");
        return 0;
    }

    private void listSizes() {
        EntitiesService.EntitiesDocument all =
                options.first((client, node) -> client.call(node, AdminApi.ENTITIES));
        if (!all.unknown().isEmpty()) {
            throw new CommandFailure("The sizes are not known: " + all.unknown() + ".");
        }
        options.print(
                all,
                all.types().isEmpty()
                        ? "This cluster stores no entities.\n"
                        : all.types().stream()
                                .map(one ->
                                        one.type()
                                                + ": "
                                                + one.count()
                                                + " stored, "
                                                + one.bytes()
                                                + " bytes\n")
                                .collect(Collectors.joining()));
    }
}
