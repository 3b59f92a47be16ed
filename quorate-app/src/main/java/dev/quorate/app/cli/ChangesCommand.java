package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.TextInput;
import dev.quorate.app.output.FeedJson;
import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.ChangesGoneException;
import dev.quorate.changes.FeedFilter;
import dev.quorate.changes.FeedPage;
import dev.quorate.changes.FeedTransaction;
import dev.quorate.client.CallRejectedException;
import dev.quorate.client.QuorateClient;
import dev.quorate.internal.storage.files.DurableFiles;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/// `quorate changes`: prints the change feed.
@Command(
        name = "changes",
        description = {
            "Prints the committed changes of keys and entities as JSON Lines, one transaction in"
                    + " each line, in the order of log time. The cluster must archive them: see"
                    + " `quorate backup --continuous`.",
            "Exit code 3 if the changes after the position are not in the archive any more.",
        })
public final class ChangesCommand implements Callable<Integer> {
    private static final int GONE = 3;
    private static final Duration WAIT = Duration.ofSeconds(5);

    @Mixin private ClientOptions nodes = new ClientOptions();

    @Option(
            names = "--from",
            paramLabel = "POSITION",
            description =
                    "`all` for the present keys first, `now`, or a position from the output."
                            + " Default: all.")
    private String from = ChangeFeed.ALL;

    @Option(
            names = "--position-file",
            paramLabel = "FILE",
            description =
                    "Stores the position there after printing, and begins at it instead of --from"
                            + " once the file exists.")
    private @Nullable Path positionFile;

    @Option(
            names = "--follow",
            description = "Waits for further changes, also while no node replies.")
    private boolean follows;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Only the Redis keys with this prefix.")
    private @Nullable String prefix;

    @Option(
            names = "--entity",
            paramLabel = "TYPE",
            description = "Only the entities of this type.")
    private @Nullable String entity;

    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call() throws IOException {
        FeedFilter filter = filter();
        boolean isStored = positionFile != null && Files.exists(positionFile);
        String position =
                positionFile != null && isStored
                        ? TextInput.read(positionFile).strip()
                        : from.strip().toLowerCase(Locale.ROOT);
        try (QuorateClient client = nodes.builder(spec).build()) {
            print(client.changes(filter), position);
            return 0;
        } catch (ChangesGoneException gone) {
            warn(gone.getMessage() + (positionFile == null ? "" : ", by deleting " + positionFile));
            return GONE;
        } catch (CallRejectedException | IllegalArgumentException refused) {
            String cause = String.valueOf(refused.getMessage());
            throw new CommandFailure(
                    "The changes were not read: "
                            + cause
                            + ClientOptions.remedy(cause)
                            + (isStored && cause.contains("position")
                                    ? "\nThe position is from " + positionFile + "."
                                    : ""),
                    refused);
        }
    }

    private FeedFilter filter() {
        if (prefix != null && entity != null) {
            throw new ParameterException(
                    spec.commandLine(), "Give --prefix or --entity, not both.");
        }
        if (prefix != null) {
            return FeedFilter.keys(prefix);
        }
        return entity == null ? FeedFilter.EVERYTHING : FeedFilter.entities(entity);
    }

    private void print(ChangeFeed feed, String start) throws IOException {
        PrintWriter out = spec.commandLine().getOut();
        String position = start;
        while (true) {
            FeedPage page = read(feed, position);
            for (FeedTransaction transaction : page.transactions()) {
                out.println(FeedJson.line(transaction));
            }
            if (out.checkError()) {
                throw new CommandFailure(
                        "The output was closed, so the last changes were not printed.");
            }
            if (positionFile != null && !page.position().equals(position)) {
                store(positionFile, page.position());
            }
            position = page.position();
            if (!follows && page.isLatest()) {
                return;
            }
        }
    }

    private FeedPage read(ChangeFeed feed, String position) {
        while (true) {
            try {
                return feed.read(position, follows ? WAIT : Duration.ZERO);
            } catch (CallRejectedException refused) {
                if (!follows || !refused.isRetryable()) {
                    throw refused;
                }
                warn("trying again: " + refused.getMessage());
            }
        }
    }

    /// Atomically, so that a killed reader finds the old position or the new one.
    private static void store(Path file, String position) throws IOException {
        DurableFiles.replace(file, Bytes.utf8(position + "\n"), Readers.OWNER);
    }

    private void warn(String sentence) {
        spec.commandLine().getErr().println("quorate: " + sentence);
        spec.commandLine().getErr().flush();
    }
}
