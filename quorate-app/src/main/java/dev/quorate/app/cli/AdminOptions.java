package dev.quorate.app.cli;

import dev.quorate.app.cluster.ClusterLocator;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.DebugBundle;
import dev.quorate.app.output.ProgressBar;
import dev.quorate.app.output.TerminalColours;
import dev.quorate.app.output.TerminalWriter;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminRequests;
import dev.quorate.internal.admin.http.AdminRoute;
import dev.quorate.internal.admin.http.AdminToken;
import dev.quorate.internal.admin.http.NodeReport;
import dev.quorate.internal.admin.http.NodesDocument;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.types.PrintableText;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// Options shared by the admin commands: the cluster, the credential and the output format.
final class AdminOptions {
    /// Output format.
    enum Format {
        TABLE,
        JSON
    }

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "Directory of a dev cluster, or of one node.")
    private @Nullable Path directory;

    @Option(
            names = "--admin",
            paramLabel = "URL",
            description = "Admin address of a node; several with commas. Also: QUORATE_ADMIN.")
    private @Nullable String admin;

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "table (default) or json.")
    private Format format = Format.TABLE;

    /// The value of `--dir`, or null.
    @Nullable Path directory() {
        return directory;
    }

    /// The admin interfaces to try, in this order. The token comes from the node's directory or
    /// from QUORATE_ADMIN_TOKEN.
    List<AdminEndpoint> endpoints() {
        return nodes().stream().map(DebugBundle.Source::endpoint).toList();
    }

    /// The admin interfaces with the directories of the nodes, as far as they are on this machine.
    List<DebugBundle.Source> nodes() {
        Path home = directory;
        ClusterLocator.Node own = home == null ? null : ClusterLocator.node(home);
        return sources(own == null ? clusterNodes() : List.of(own));
    }

    /// The nodes of the cluster, as far as they are known; with `--dir` of a node, that one first.
    List<AdminEndpoint> cluster() {
        return sources(clusterNodes()).stream().map(DebugBundle.Source::endpoint).toList();
    }

    private List<ClusterLocator.Node> clusterNodes() {
        return ClusterLocator.find(directory, admin, System.getenv()).nodes();
    }

    private static List<DebugBundle.Source> sources(List<ClusterLocator.Node> nodes) {
        AdminToken token = AdminToken.inEnvironment(System.getenv());
        return nodes.stream()
                .map(node -> {
                    Path where = node.directory();
                    return new DebugBundle.Source(
                            new AdminEndpoint(
                                    node.admin(),
                                    tokenIn(where, token),
                                    node.certificate(),
                                    /* node= */ null,
                                    where),
                            where);
                })
                .toList();
    }

    /// The report of the first node of the cluster that answers.
    ///
    /// @param errors receives the errors of the nodes before it
    /// @throws CommandFailure if no node answers
    NodeReport report(AdminClient client, List<String> errors) {
        for (AdminEndpoint endpoint : cluster()) {
            try {
                return client.call(endpoint, AdminApi.STATUS);
            } catch (AdminClient.Refused e) {
                errors.add(endpoint.url() + ": " + e.getMessage());
            } catch (IOException | IllegalArgumentException e) {
                errors.add(String.valueOf(e.getMessage()));
            }
        }
        throw unanswered(errors);
    }

    private static CommandFailure unanswered(List<String> errors) {
        return new CommandFailure(
                "No node of the cluster answers: " + String.join("; ", errors) + ".");
    }

    /// A request to one node.
    interface Question<T> {
        T of(AdminClient client, AdminEndpoint endpoint) throws IOException;
    }

    /// Sends a request to the nodes in order, until one answers.
    ///
    /// @throws CommandFailure if no node answers, or the first that answers refuses
    <T> T first(Question<T> question) {
        List<String> errors = new ArrayList<>();
        try (AdminClient client = new AdminClient()) {
            for (AdminEndpoint endpoint : endpoints()) {
                try {
                    return question.of(client, endpoint);
                } catch (AdminClient.Refused e) {
                    throw new CommandFailure(String.valueOf(e.getMessage()), e);
                } catch (IOException | IllegalArgumentException e) {
                    errors.add(String.valueOf(e.getMessage()));
                }
            }
        }
        throw unanswered(errors);
    }

    /// Sends a request to all nodes and collects the answers.
    ///
    /// @param errors receives the errors of the other nodes
    <T> List<T> all(Question<T> question, List<String> errors) {
        return all(question, errors, new AdminClient());
    }

    /// Sends a request to all nodes, with a time limit for each answer.
    <T> List<T> all(Question<T> question, List<String> errors, Duration timeout) {
        return all(question, errors, new AdminClient(timeout));
    }

    private <T> List<T> all(Question<T> question, List<String> errors, AdminClient closed) {
        List<T> answers = new ArrayList<>();
        try (AdminClient client = closed) {
            for (AdminEndpoint endpoint : endpoints()) {
                try {
                    answers.add(question.of(client, endpoint));
                } catch (IOException | IllegalArgumentException e) {
                    errors.add(String.valueOf(e.getMessage()));
                }
            }
        }
        if (answers.isEmpty()) {
            throw new CommandFailure(String.join("; ", errors.stream().distinct().toList()));
        }
        return answers;
    }

    /// Sends a read to each node of the cluster: to the given addresses, and through the first of
    /// them that answers to the other nodes.
    ///
    /// @param errors receives the errors of addresses and nodes that do not answer
    /// @param author the id of the node that has written an answer
    <T> List<T> everyNode(
            AdminRoute<AdminRequests.NoFields, T> route,
            ToLongFunction<T> author,
            List<String> errors) {
        Map<Long, T> answers = new LinkedHashMap<>();
        List<AdminEndpoint> answering =
                all(
                        (client, endpoint) -> {
                            T answer = client.call(endpoint, route);
                            answers.put(author.applyAsLong(answer), answer);
                            return endpoint;
                        },
                        errors);
        AdminEndpoint entry = answering.getFirst();
        try (AdminClient client = new AdminClient()) {
            for (NodesDocument.Node node : client.call(entry, AdminApi.NODES).nodes()) {
                if (!answers.containsKey(node.id()) && !node.state().equals("decommissioned")) {
                    try {
                        answers.put(node.id(), client.call(entry.to(node.id()), route));
                    } catch (AdminClient.Refused e) {
                        errors.add(String.valueOf(e.getMessage()));
                    }
                }
            }
        } catch (IOException e) {
            errors.add(String.valueOf(e.getMessage()));
        }
        return List.copyOf(answers.values());
    }

    /// Waits until the cluster has completed something, and shows the progress.
    ///
    /// @param state asked repeatedly
    /// @param late what to report if the time is over, or the user presses Ctrl-C
    /// @throws CommandFailure if it is not completed in time
    void await(Duration timeout, Supplier<ProgressBar.Progress> state, String late) {
        PrintWriter out = isJson() ? errors() : spec.commandLine().getOut();
        long untilNanos = System.nanoTime() + timeout.toNanos();
        Thread stopped =
                Thread.ofPlatform()
                        .unstarted(() -> {
                            errors().println("\nquorate: " + late);
                            errors().flush();
                        });
        Runtime.getRuntime().addShutdownHook(stopped);
        try (ProgressBar bar = new ProgressBar(out)) {
            while (true) {
                ProgressBar.Progress progress = state.get();
                if (progress.isComplete()) {
                    return;
                }
                bar.show(progress, System.nanoTime());
                if (System.nanoTime() - untilNanos >= 0 || interrupted()) {
                    throw new CommandFailure(late);
                }
            }
        } finally {
            keepQuiet(stopped);
        }
    }

    private static void keepQuiet(Thread atEnd) {
        try {
            Runtime.getRuntime().removeShutdownHook(atEnd);
        } catch (IllegalStateException e) {
            // the process ends already, and the hook has run
        }
    }

    private static boolean interrupted() {
        try {
            return new CountDownLatch(1).await(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /// The output for errors and progress.
    PrintWriter errors() {
        return spec.commandLine().getErr();
    }

    /// Has the effect of `--output json`.
    void useJson() {
        format = Format.JSON;
    }

    /// Whether the output is JSON.
    boolean isJson() {
        return format == Format.JSON;
    }

    /// Whether `--dir` is the directory of a node that has left its cluster.
    boolean hasLeft() {
        Path home = directory;
        return home != null && Files.exists(new NodeDirectory(home).left());
    }

    /// Prints a document as JSON, or `lines` as a table.
    void print(Object document, String lines) {
        var out = spec.commandLine().getOut();
        switch (format) {
            case JSON -> out.println(ReportJson.write(document));
            case TABLE ->
                    TerminalWriter.raw(out)
                            .print(TerminalColours.paint(PrintableText.lines(lines)));
        }
        out.flush();
    }

    /// Prints lines as they are, so they must be JSON or printable.
    ///
    /// @return false if the reader of the output has gone
    boolean printLines(Stream<String> lines) {
        PrintWriter out = spec.commandLine().getOut();
        lines.forEach(out::println);
        return !out.checkError();
    }

    /// The token of a node's directory; the other one if there is none, or it cannot be read.
    private static @Nullable AdminToken tokenIn(
            @Nullable Path directory, @Nullable AdminToken other) {
        if (directory == null) {
            return other;
        }
        try {
            return AdminToken.read(directory);
        } catch (IOException e) {
            // reading needs no token, and a change without one is refused with an explanation
            return other;
        }
    }
}
