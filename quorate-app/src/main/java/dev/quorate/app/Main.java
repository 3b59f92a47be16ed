package dev.quorate.app;

import dev.quorate.app.cli.BackupCommand;
import dev.quorate.app.cli.CertCommand;
import dev.quorate.app.cli.ChangesCommand;
import dev.quorate.app.cli.CheckCommand;
import dev.quorate.app.cli.CompletionCommand;
import dev.quorate.app.cli.ConfigCommand;
import dev.quorate.app.cli.DebugCommand;
import dev.quorate.app.cli.DevCommand;
import dev.quorate.app.cli.DoctorCommand;
import dev.quorate.app.cli.DrainCommand;
import dev.quorate.app.cli.EntityCommand;
import dev.quorate.app.cli.EraseCommand;
import dev.quorate.app.cli.ExportCommand;
import dev.quorate.app.cli.GroupsCommand;
import dev.quorate.app.cli.HealthCommand;
import dev.quorate.app.cli.ImportCommand;
import dev.quorate.app.cli.InitCommand;
import dev.quorate.app.cli.JoinCommand;
import dev.quorate.app.cli.JournalCommand;
import dev.quorate.app.cli.LeaveCommand;
import dev.quorate.app.cli.LockCommand;
import dev.quorate.app.cli.LocksCommand;
import dev.quorate.app.cli.NodesCommand;
import dev.quorate.app.cli.OutboxCommand;
import dev.quorate.app.cli.PurgeCommand;
import dev.quorate.app.cli.QueriesCommand;
import dev.quorate.app.cli.RebalanceCommand;
import dev.quorate.app.cli.RecoverCommand;
import dev.quorate.app.cli.RestoreCommand;
import dev.quorate.app.cli.SafeToStopCommand;
import dev.quorate.app.cli.SecretCommand;
import dev.quorate.app.cli.SlowLogCommand;
import dev.quorate.app.cli.StandbyCommand;
import dev.quorate.app.cli.StartCommand;
import dev.quorate.app.cli.StatusCommand;
import dev.quorate.app.cli.TokenCommand;
import dev.quorate.app.cli.TransactionsCommand;
import dev.quorate.app.cli.TransferCommand;
import dev.quorate.app.cli.UpgradeCommand;
import dev.quorate.app.cli.UserCommand;
import dev.quorate.app.cli.VShardsCommand;
import dev.quorate.app.cli.WhatIfCommand;
import dev.quorate.app.cli.WhyCommand;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.TerminalWriter;
import dev.quorate.internal.node.config.Settings;
import dev.quorate.internal.types.PrintableText;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterExceptionHandler;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;

/// The `quorate` command.
///
/// Exit codes: 0 success, 1 failure with an explanation on standard error, 2 invalid command line,
/// 3 the command worked and found a problem: see docs/reference/cli.md.
@Command(
        name = "quorate",
        description = "Runs and manages sharded, replicated, encrypted clusters.",
        versionProvider = Version.class,
        mixinStandardHelpOptions = true,
        scope = ScopeType.INHERIT,
        footer = {
            "",
            "See also: 'quorate sim' searches for bugs under simulated faults, 'quorate bench'"
                    + " measures performance.",
        })
public final class Main implements Runnable {

    private static final List<Class<?>> COMMANDS =
            List.of(
                    DevCommand.class,
                    StartCommand.class,
                    StatusCommand.class,
                    HealthCommand.class,
                    DoctorCommand.class,
                    CheckCommand.class,
                    TransferCommand.class,
                    NodesCommand.class,
                    GroupsCommand.class,
                    VShardsCommand.class,
                    RebalanceCommand.class,
                    WhyCommand.class,
                    SlowLogCommand.class,
                    TransactionsCommand.class,
                    LocksCommand.class,
                    QueriesCommand.class,
                    EntityCommand.class,
                    EraseCommand.class,
                    PurgeCommand.class,
                    OutboxCommand.class,
                    LockCommand.class,
                    DebugCommand.class,
                    WhatIfCommand.class,
                    InitCommand.class,
                    JoinCommand.class,
                    DrainCommand.class,
                    SafeToStopCommand.class,
                    LeaveCommand.class,
                    CertCommand.class,
                    TokenCommand.class,
                    SecretCommand.class,
                    ConfigCommand.class,
                    JournalCommand.class,
                    RecoverCommand.class,
                    BackupCommand.class,
                    RestoreCommand.class,
                    StandbyCommand.class,
                    ChangesCommand.class,
                    ImportCommand.class,
                    ExportCommand.class,
                    UserCommand.class,
                    UpgradeCommand.class,
                    CompletionCommand.class);

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    private Main() {}

    /// Runs a command and exits.
    public static void main(String[] args) {
        NodeLog.forCommands();
        // Netty takes a stack trace for every 128th buffer
        System.getProperties().putIfAbsent("io.netty.leakDetection.level", "disabled");
        // file names, Redis replies and metrics have numbers, and for some languages Java writes
        // them with other digits
        Locale.setDefault(Locale.ENGLISH);
        // picocli's own writer hides the errors of standard output from `checkError`
        PrintWriter out =
                new PrintWriter(
                        new FileOutputStream(FileDescriptor.out),
                        /* autoFlush= */ true,
                        StandardCharsets.UTF_8);
        int code = commandLine(args).setOut(out).execute(args);
        out.flush();
        // after a failure, threads of a partly started node must not keep the process alive
        if (code != 0) {
            Runtime.getRuntime().exit(code);
        }
    }

    /// The command line, for `main` and for tests.
    ///
    /// @param arguments if the first one is a command, only that command is registered: registering
    ///   all takes a large part of a node's start time
    public static CommandLine commandLine(String... arguments) {
        List<Class<?>> asked =
                COMMANDS.stream()
                        .filter(type -> arguments.length > 0 && isCalled(type, arguments[0]))
                        .toList();
        CommandLine line = new CommandLine(new Main());
        (asked.isEmpty() ? COMMANDS : asked).forEach(line::addSubcommand);
        line.registerConverter(Duration.class, Main::duration);
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setUsageHelpAutoWidth(true);
        // a key such as @ada names no file, and -hello is not -h with further options
        line.setExpandAtFiles(false);
        line.setPosixClusteredShortOptionsAllowed(false);
        line.setExecutionStrategy(Main::execute);
        line.setExecutionExceptionHandler(Main::explain);
        IParameterExceptionHandler usage = line.getParameterExceptionHandler();
        line.setParameterExceptionHandler(
                (failure, words) -> usage.handleParseException(masked(failure, words), words));
        return line;
    }

    /// Runs a command with escaped output. Help and usage errors keep their colours.
    private static int execute(CommandLine.ParseResult parsed) {
        Integer helped = CommandLine.executeHelpRequest(parsed);
        if (helped != null) {
            return helped;
        }
        CommandLine line = parsed.commandSpec().commandLine();
        // Java has replaced the bytes that it could not decode
        if (parsed.originalArgs().stream().anyMatch(word -> word.contains("\uFFFD"))) {
            throw new ParameterException(
                    line,
                    "An argument is no valid text in this locale, so it would name another key or"
                            + " value. Write it in UTF-8, and set LC_ALL=C.UTF-8.");
        }
        PrintWriter out = line.getOut();
        PrintWriter err = line.getErr();
        line.setOut(new TerminalWriter(out)).setErr(new TerminalWriter(err));
        try {
            return new CommandLine.RunLast().execute(parsed);
        } finally {
            line.setOut(out).setErr(err);
        }
    }

    private static boolean isCalled(Class<?> type, String name) {
        return type.getAnnotation(Command.class).name().equals(name);
    }

    private static ParameterException masked(ParameterException failure, String[] arguments) {
        String message = String.valueOf(failure.getMessage());
        String masked = PrintableText.lines(masked(message, List.of(arguments)));
        return masked.equals(message)
                ? failure
                : new ParameterException(failure.getCommandLine(), masked);
    }

    /// Hides the credentials of those arguments that are URLs.
    private static String masked(String text, List<String> arguments) {
        String masked = text;
        for (String argument : arguments) {
            int scheme = argument.indexOf("://");
            int start = scheme < 0 ? argument.indexOf(':') + 1 : scheme + "://".length();
            int end = argument.lastIndexOf('@');
            if (start > 0 && end > start) {
                masked = masked.replace(argument.substring(start, end + 1), "***@");
            }
        }
        return masked;
    }

    private static int explain(
            Exception failure, CommandLine line, CommandLine.ParseResult parsed) {
        PrintWriter err = new TerminalWriter(line.getErr());
        String sentence = ErrorMessages.sentence(failure);
        if (sentence != null) {
            err.println("quorate: " + sentence);
        } else {
            err.println(
                    "quorate "
                            + masked(String.join(" ", parsed.originalArgs()), parsed.originalArgs())
                            + " failed unexpectedly: "
                            + failure.toString().lines().findFirst().orElse(""));
            for (StackTraceElement frame : failure.getStackTrace()) {
                err.println("    at " + frame);
            }
        }
        return CommandFailure.FAILED;
    }

    /// Reports a missing command.
    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "Missing command, for example: %s dev"
                        .formatted(spec.name().toLowerCase(Locale.ROOT)));
    }

    private static Duration duration(String text) {
        try {
            return Settings.parseDuration(text);
        } catch (IllegalArgumentException invalid) {
            throw new CommandLine.TypeConversionException(invalid.getMessage());
        }
    }
}
