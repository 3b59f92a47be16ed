package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.app.cluster.DevLayout;
import dev.quorate.app.cluster.ReadyFile;
import dev.quorate.internal.admin.http.ActionResult;
import dev.quorate.internal.admin.http.ClusterInfo;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.internal.admin.http.NodesDocument;
import dev.quorate.internal.admin.http.SecurityDocument;
import dev.quorate.internal.node.config.SettingKey;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.PropertyNamingStrategies.SnakeCaseStrategy;

/// Verifies that all commands, options, settings and JSON fields of the latest release exist.
class ReleasedInterfaceTest {
    private static final Map<String, Class<?>> DOCUMENTS =
            Map.of(
                    "/v1/status", NodeReport.class,
                    "/v1/cluster-info", ClusterInfo.class,
                    "/v1/nodes", NodesDocument.class,
                    "/v1/security", SecurityDocument.class,
                    "/v1/groups/GROUP/transfer", ActionResult.class,
                    "dev.json", DevLayout.class,
                    "ready-file", ReadyFile.class);

    @Test
    void interfaceOfTheLatestReleaseIsComplete() throws IOException {
        String version = ReleasedProgram.LATEST;
        SortedSet<String> offered = offered();
        List<String> released;
        try (InputStream list =
                getClass().getResourceAsStream("/released/" + version + "-interface.txt")) {
            released = new String(list.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
        assertThat(released).hasSizeGreaterThan(150);
        assertThat(released.stream().filter(line -> !offered.contains(line)))
                .as("missing parts of version " + version)
                .isEmpty();
    }

    /// The list of this version, to be saved with a release.
    static SortedSet<String> offered() {
        TreeSet<String> lines = new TreeSet<>();
        add(Main.commandLine().getCommandSpec(), lines);
        for (SettingKey setting : SettingKey.values()) {
            lines.add("setting " + setting.key());
            lines.add("variable " + setting.variable());
        }
        DOCUMENTS.forEach((name, type) -> add("json " + name, type, lines));
        return lines;
    }

    private static void add(CommandSpec command, Set<String> lines) {
        String name = command.qualifiedName();
        lines.add("command " + name);
        command.options()
                .forEach(option ->
                        List.of(option.names())
                                .forEach(alias -> lines.add("option " + name + " " + alias)));
        command.positionalParameters()
                .forEach(parameter -> lines.add("parameter " + name + " " + parameter.index()));
        for (CommandLine inner : command.subcommands().values()) {
            add(inner.getCommandSpec(), lines);
        }
    }

    private static void add(String path, Type type, Set<String> lines) {
        switch (type) {
            case ParameterizedType generic -> {
                for (Type argument : generic.getActualTypeArguments()) {
                    add(path, argument, lines);
                }
            }
            case Class<?> record when record.isRecord() -> {
                for (RecordComponent field : record.getRecordComponents()) {
                    String name = new SnakeCaseStrategy().nameForField(null, null, field.getName());
                    lines.add(path + " " + name);
                    add(path + " " + name, field.getGenericType(), lines);
                }
            }
            default -> {}
        }
    }
}
