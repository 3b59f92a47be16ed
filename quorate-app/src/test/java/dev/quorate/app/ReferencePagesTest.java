package dev.quorate.app;

import dev.quorate.internal.node.config.SettingKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// The pages in `docs/reference` list the settings and commands of the code.
class ReferencePagesTest {
    /// The page explains the options with these descriptions once.
    private static final Set<String> COMMON =
            Set.of(
                    "table (default) or json.",
                    "Directory of a dev cluster, or of one node.",
                    "Admin address of a node; several with commas. Also: QUORATE_ADMIN.",
                    "Does not ask on a terminal.");

    @Test
    void pageListsAllSettings() throws IOException {
        Map<String, List<SettingKey>> byPrefix = new TreeMap<>();
        for (SettingKey setting : SettingKey.values()) {
            byPrefix.computeIfAbsent(setting.section(), _ -> new ArrayList<>()).add(setting);
        }
        GeneratedSection section = new GeneratedSection();
        byPrefix.forEach((prefix, settings) -> {
            section.paragraph("## " + prefix);
            section.table("setting and variable", "default", "meaning", "values");
            for (SettingKey setting : settings) {
                section.row(
                        code(setting.key()) + "<br>" + code(setting.variable()),
                        code(setting.defaultText()),
                        setting.description(),
                        setting.allowed());
            }
        });
        section.assertIsIn("reference/settings.md", "settings");
    }

    @Test
    void pageListsAllCommands() throws IOException {
        GeneratedSection section = new GeneratedSection();
        describeSubcommands(Main.commandLine(), "##", section);
        section.assertIsIn("reference/cli.md", "commands");
    }

    private static void describeSubcommands(
            CommandLine parent, String heading, GeneratedSection section) {
        // an alias is a second key of the same command
        for (CommandLine command : new LinkedHashSet<>(parent.getSubcommands().values())) {
            CommandSpec spec = command.getCommandSpec();
            if (spec.usageMessage().hidden()) {
                continue;
            }
            section.paragraph(heading + " " + spec.qualifiedName());
            section.paragraph(text(spec.usageMessage().description()));
            for (String alias : spec.aliases()) {
                section.paragraph("Alias: " + code(alias) + ".");
            }
            describeArguments(spec, section);
            describeSubcommands(command, heading + "#", section);
        }
    }

    private static void describeArguments(CommandSpec spec, GeneratedSection section) {
        // sorted, since reflection promises no order
        Map<String, OptionSpec> options = new TreeMap<>();
        spec.options().stream()
                .filter(option -> !option.usageHelp() && !option.versionHelp())
                .forEach(option -> options.put(option.longestName(), option));
        List<ArgSpec> arguments = new ArrayList<>(spec.positionalParameters());
        arguments.addAll(options.values());
        arguments.removeIf(ArgSpec::hidden);
        List<ArgSpec> common =
                arguments.stream().filter(one -> COMMON.contains(text(one.description()))).toList();
        arguments.removeAll(common);
        if (!common.isEmpty()) {
            section.paragraph(
                    common.stream()
                            .map(one -> code(((OptionSpec) one).longestName()))
                            .collect(Collectors.joining(", ", "Takes ", ".")));
        }
        if (!arguments.isEmpty()) {
            section.table("argument", "meaning");
        }
        for (ArgSpec argument : arguments) {
            boolean isRequired = argument.required() && argument.group() == null;
            section.row(
                    code(syntax(argument)) + (isRequired ? " (required)" : ""),
                    text(argument.description()));
        }
    }

    private static String syntax(ArgSpec argument) {
        String value = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
        return argument instanceof OptionSpec option
                ? String.join(", ", option.names()) + (option.arity().max() > 0 ? "=" + value : "")
                : value;
    }

    /// Help texts are format strings.
    private static String text(String[] lines) {
        return String.join(" ", lines).replace("%n", " ").replace("%%", "%").strip();
    }

    private static String code(String text) {
        return text.isEmpty() ? "" : "`" + text + "`";
    }
}
