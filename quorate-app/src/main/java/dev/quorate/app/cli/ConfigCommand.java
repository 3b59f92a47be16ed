package dev.quorate.app.cli;

import dev.quorate.app.CompanionSettings;
import dev.quorate.app.ErrorMessages;
import dev.quorate.app.RunningNode;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.node.config.Settings;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.node.Quorate;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `quorate config`: checks and explains a node's configuration.
@Command(name = "config", description = "Checks or explains the configuration of a node.")
public final class ConfigCommand implements Runnable {
    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(), "Missing subcommand: config check, or config explain");
    }

    @Command(
            name = "check",
            description = "Checks whether the node could start with its configuration.")
    int check(@Option(names = "--dir", required = true, paramLabel = "DIR") Path directory)
            throws IOException {
        QuorateConfig config = load(directory);
        boolean blank = new NodeDirectory(directory).isBlank();
        List<String> warnings = new ArrayList<>(Settings.misspeltVariables(System.getenv()));
        if (!blank) {
            Quorate.check(config);
            RunningNode.check(config);
            warnings.addAll(CompanionSettings.warnings(config));
        }
        warnings.forEach(
                warning -> spec.commandLine().getErr().println("Warning: " + warning + "."));
        spec.commandLine()
                .getOut()
                .println(
                        config.directory().resolve(QuorateConfig.FILE)
                                + " is valid"
                                + (blank ? "; there is no node in this directory yet." : "."));
        return 0;
    }

    @Command(
            name = "explain",
            description =
                    "Shows every setting with its value, the origin of the value, and its meaning.")
    int explain(
            @Option(names = "--dir", required = true, paramLabel = "DIR") Path directory,
            @Option(
                            names = {"-o", "--output"},
                            defaultValue = "table",
                            paramLabel = "FORMAT",
                            description = "table (default) or json.")
                    AdminOptions.Format format)
            throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        if (format == AdminOptions.Format.JSON) {
            out.println(
                    ReportJson.write(
                            load(directory).explained().stream().map(ConfigCommand::row).toList()));
            return 0;
        }
        for (Settings.Effective effective : load(directory).explained()) {
            String value = effective.value().isEmpty() ? "(none)" : effective.value();
            out.println(
                    "%-24s %-22s %-14s %s"
                            .formatted(
                                    effective.setting().key(),
                                    value,
                                    effective.origin(),
                                    effective.setting().description()));
        }
        return 0;
    }

    /// A setting in JSON.
    private record Row(String key, String value, String origin, String description) {}

    private static Row row(Settings.Effective effective) {
        return new Row(
                effective.setting().key(),
                effective.value(),
                effective.origin(),
                effective.setting().description());
    }

    private static QuorateConfig load(Path directory) throws IOException {
        ErrorMessages.requireNode(directory);
        try {
            return QuorateConfig.load(directory);
        } catch (ConfigRefused e) {
            throw new CommandFailure(String.valueOf(e.getMessage()), e);
        }
    }
}
