package dev.quorate.app.cli;

import dev.quorate.api.ClusterRole;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminClient;
import dev.quorate.internal.admin.http.AdminClient.AdminEndpoint;
import dev.quorate.internal.admin.http.AdminRoute;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.admin.http.StandbyService.FollowRequest;
import dev.quorate.internal.admin.http.StandbyService.HandOverRequest;
import dev.quorate.internal.admin.http.StandbyService.PromoteRequest;
import dev.quorate.internal.admin.http.StandbyService.StandbyDocument;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.types.VShardId;
import java.io.IOException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate standby`: a second cluster that follows the archive, and takes over on request.
@Command(
        name = "standby",
        description = "Keeps a second cluster ready, and lets it take over.",
        subcommands = {
            StandbyCommand.ShowStatus.class,
            StandbyCommand.Follow.class,
            StandbyCommand.HandOver.class,
            StandbyCommand.Promote.class
        })
public final class StandbyCommand {
    private static final long POLL_NANOS = 50_000_000;
    private static final String ACTIVE = StandbyDocument.label(ClusterRole.ACTIVE);

    private StandbyCommand() {}

    /// `quorate standby status`.
    @Command(
            name = "status",
            description = "Shows the role of the cluster, and how far a standby or a hand-over is.")
    static final class ShowStatus implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            StandbyDocument now = statusOf(options);
            options.print(now, describe(now) + "\n");
            return 0;
        }
    }

    /// `quorate standby follow`.
    @Command(
            name = "follow",
            description = {
                "Makes this empty cluster the standby of the cluster that archives its changes in"
                        + " LOCATION.",
                "It loads the latest backup and all later changes, and serves no clients until it"
                        + " is promoted."
            })
    static final class Follow implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(
                paramLabel = "LOCATION",
                description = "s3://BUCKET/PREFIX, or a directory on the nodes' machines.")
        private String location = "";

        @Option(
                names = "--key-file",
                paramLabel = "FILE",
                description = "The keys of an encrypted archive, at this path on every node.")
        private @Nullable String keyFile;

        @Option(
                names = "--again",
                description =
                        "On a standby: deletes its data, and begins with the latest backup. It"
                                + " stays closed.")
        private boolean isAgain;

        @Mixin private Confirmation confirmation = new Confirmation();

        @SuppressWarnings("NullAway.Init") // set by picocli
        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() {
            TargetAddress address = BackupCommand.address(spec, location, keyFile);
            if (isAgain) {
                confirmation.require("Delete all data of this standby, and load it anew?");
            }
            return BackupCommand.run(
                    options,
                    AdminApi.STANDBY_FOLLOW,
                    new FollowRequest(
                            address.location(),
                            keyFile == null ? null : address.keyFile(),
                            isAgain ? true : null),
                    address.location());
        }
    }

    /// The options of the commands that change which cluster serves.
    static final class Change {
        @Mixin private AdminOptions options = new AdminOptions();
        @Mixin private Confirmation confirmation = new Confirmation();

        @Option(names = "--dry-run", description = "Says what would be lost, and changes nothing.")
        private boolean isDryRun;

        @Option(
                names = "--timeout",
                defaultValue = "10m",
                paramLabel = "DURATION",
                description =
                        "How long to wait (default: ${DEFAULT-VALUE}); the cluster continues in any"
                                + " case.")
        private Duration timeout = Duration.ofMinutes(10);

        /// Says what would be lost, asks, and begins.
        ///
        /// @param request gets whether it is a dry run
        /// @return the node that was asked; null after a dry run
        private <Q> @Nullable AdminEndpoint begin(
                AdminRoute<Q, Done> route, Function<Boolean, Q> request) {
            Done preview =
                    options.first((client, node) -> client.call(node, route, request.apply(true)));
            if (isDryRun) {
                options.print(preview, preview.done() + "\n");
                return null;
            }
            options.errors().println(PrintableText.line(preview.done()));
            options.errors().flush();
            confirmation.require("Go on?");
            return options.first((client, node) -> {
                var _ = client.call(node, route, request.apply(false));
                return node;
            });
        }

        /// Waits while the cluster is on its way, and prints each new problem. The node that was
        /// asked has seen the beginning; others may lag.
        private StandbyDocument await(AdminEndpoint asked, Predicate<StandbyDocument> isOnItsWay) {
            long untilNanos = System.nanoTime() + timeout.toNanos();
            String shown = "";
            try (AdminClient client = new AdminClient()) {
                StandbyDocument now = client.call(asked, AdminApi.STANDBY);
                for (; isOnItsWay.test(now); now = client.call(asked, AdminApi.STANDBY)) {
                    if (now.stopped() || System.nanoTime() - untilNanos >= 0) {
                        throw new CommandFailure(
                                describe(now)
                                        + "\n"
                                        + "The request stays in force, and takes effect as soon as"
                                        + " it can: see `quorate health` and `quorate standby"
                                        + " status`.");
                    }
                    if (!now.problem().isEmpty()
                            && !now.problem().equals(shown)
                            && !isAt(now, StandbyState.Stage.OPENING)) {
                        shown = now.problem();
                        options.errors().println("Waiting: " + PrintableText.line(shown));
                        options.errors().flush();
                    }
                    LockSupport.parkNanos(POLL_NANOS);
                }
                return now;
            } catch (IOException lost) {
                throw new CommandFailure(
                        "The node does not answer any more. The step stays in force: see `quorate"
                                + " standby status`. "
                                + lost.getMessage(),
                        lost);
            }
        }
    }

    /// `quorate standby hand-over`.
    @Command(
            name = "hand-over",
            description =
                    "On the source: closes it to clients, and archives its last writes, so that the"
                            + " standby can be promoted without a loss.")
    static final class HandOver implements Callable<Integer> {
        @Mixin private Change change = new Change();

        @Option(
                names = "--cancel",
                description = "Reopens the source, unless the standby has been promoted.")
        private boolean cancels;

        @Option(
                names = "--force",
                description =
                        "With --cancel: reopens it although the archive is lost or sealed. Stop the"
                                + " standby first.")
        private boolean forces;

        @SuppressWarnings("NullAway.Init") // set by picocli
        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() {
            if (forces && !cancels) {
                throw new ParameterException(spec.commandLine(), "--force needs --cancel.");
            }
            AdminEndpoint asked =
                    change.begin(
                            AdminApi.STANDBY_HAND_OVER,
                            dryRun -> new HandOverRequest(cancels, forces, dryRun));
            if (asked == null) {
                return 0;
            }
            StandbyDocument end =
                    change.await(
                            asked,
                            now ->
                                    cancels
                                            ? isAt(
                                                    now,
                                                    HandOverState.Stage.CANCELLING,
                                                    HandOverState.Stage.REOPENING)
                                            : isAt(
                                                    now,
                                                    HandOverState.Stage.CLOSING,
                                                    HandOverState.Stage.DRAINING));
            boolean isOpen =
                    end.role().equals(ACTIVE)
                            || isAt(
                                    end,
                                    HandOverState.Stage.CANCELLING,
                                    HandOverState.Stage.REOPENING);
            if (isOpen != cancels) {
                throw new CommandFailure(
                        cancels
                                ? "The hand-over is not cancelled. " + describe(end)
                                : "Someone has cancelled the hand-over.");
            }
            change.options.print(
                    end,
                    (cancels
                                    ? "The hand-over is cancelled, and this cluster serves clients"
                                            + " again."
                                    : describe(end))
                            + "\n");
            return 0;
        }
    }

    /// `quorate standby promote`.
    @Command(
            name = "promote",
            description =
                    "On the standby: opens it to clients. Without --force, the source must have"
                            + " handed over, and no write is lost.")
    static final class Promote implements Callable<Integer> {
        @Mixin private Change change = new Change();

        @Option(
                names = "--force",
                description =
                        "Although the source has not handed over. Its writes that are not archived"
                                + " are lost.")
        private boolean forces;

        @Option(
                names = "--no-seal",
                description =
                        "With --force: leaves the archive alone, so that the source stays open. For"
                                + " a lost archive, and for drills.")
        private boolean skipsSeal;

        @SuppressWarnings("NullAway.Init") // set by picocli
        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() {
            if (skipsSeal && !forces) {
                throw new ParameterException(spec.commandLine(), "--no-seal needs --force.");
            }
            AdminEndpoint asked =
                    change.begin(
                            AdminApi.STANDBY_PROMOTE,
                            dryRun -> new PromoteRequest(forces, skipsSeal, dryRun));
            if (asked == null) {
                return 0;
            }
            StandbyDocument end =
                    change.await(
                            asked,
                            now ->
                                    !now.role().equals(ACTIVE)
                                            && !isAt(now, StandbyState.Stage.FOLLOWING));
            if (!end.role().equals(ACTIVE)) {
                throw new CommandFailure(
                        "The standby is not promoted, and goes on following"
                                + (end.problem().isEmpty() ? "." : ": " + end.problem() + "."));
            }
            if (end.promotion().isEmpty()) {
                throw new CommandFailure("Someone has cancelled the standby.");
            }
            change.options.print(
                    end,
                    end.promotion()
                            + (skipsSeal
                                    ? "\n"
                                            + "After a drill, do none of the following, and delete"
                                            + " this cluster. Otherwise:\n"
                                    : "\nNext:\n")
                            + (forces ? "- Make sure that the source is stopped.\n" : "")
                            + "- Send the clients here.\n"
                            + "- If the application has tasks, let them run with `quorate outbox"
                            + " --resume`.\n"
                            + "- Begin an archive in a new location with `quorate backup LOCATION"
                            + " --continuous`.\n");
            return 0;
        }
    }

    static StandbyDocument statusOf(AdminOptions options) {
        return options.first((client, node) -> client.call(node, AdminApi.STANDBY));
    }

    private static boolean isAt(StandbyDocument now, Enum<?>... stages) {
        return Stream.of(stages).map(StandbyDocument::label).anyMatch(now.stage()::equals);
    }

    private static String describe(StandbyDocument now) {
        if (now.role().equals(ACTIVE)) {
            return ("This cluster serves clients. " + now.promotion()).strip();
        }
        if (now.stage().equals(StandbyDocument.EMPTY)) {
            return "This cluster is a standby, and follows no archive yet. Run `quorate standby"
                    + " follow LOCATION`.";
        }
        if (now.location().isEmpty()) {
            return describeSource(now);
        }
        String progress =
                now.moment().isEmpty()
                        ? "It has loaded %d of %d vShards of its first backup."
                                .formatted(now.vshards(), VShardId.COUNT)
                        : String.format(
                                Locale.ROOT,
                                "It has all writes up to %s; its lag is %.1f s.",
                                now.moment(),
                                now.lagSeconds());
        return "This cluster is the standby of %s%s. %s n%d loads.%s"
                .formatted(
                        now.location(),
                        isAt(now, StandbyState.Stage.COPYING, StandbyState.Stage.FOLLOWING)
                                ? ""
                                : ", and is being promoted",
                        progress,
                        now.loader(),
                        now.problem().isEmpty()
                                ? ""
                                : (now.stopped() ? "\nIt has stopped: " : "\nIt waits: ")
                                        + now.problem().replaceFirst("\\.?$", "."));
    }

    private static String describeSource(StandbyDocument now) {
        if (isAt(now, HandOverState.Stage.CLOSING, HandOverState.Stage.DRAINING)) {
            return "This cluster is closed. It waits for the end of its locks, and archives its"
                    + " last writes.";
        }
        if (isAt(now, HandOverState.Stage.HANDED_OVER)) {
            return "This cluster is closed, and the archive has all its writes. Next, run `quorate"
                    + " standby promote` on the standby, or `quorate standby hand-over --cancel`"
                    + " here.";
        }
        return isAt(now, HandOverState.Stage.CANCELLING, HandOverState.Stage.REOPENING)
                ? "This cluster is closed, and its hand-over is being cancelled."
                : "This cluster is closed for good, because its standby was promoted. Send the"
                        + " clients there, and stop this one.";
    }
}
