package dev.quorate.internal.node.health;

import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.EmptyStandby;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.node.health.Problem.Kind;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// The problems of a standby, and of a cluster that is handed over. Pure.
final class StandbyProblems {
    private static final long LAG_MICROS_MAX = 60_000_000;

    private StandbyProblems() {}

    static List<Problem> of(ClosedState closed, Evidence evidence) {
        return switch (closed) {
            case EmptyStandby _ ->
                    List.of(
                            Kind.STANDBY_LAGS.warning(
                                    "cluster",
                                    "The cluster was founded as a standby, and follows no archive"
                                            + " yet.",
                                    "Run `quorate standby follow LOCATION`, with the location of"
                                            + " the source's archive."));
            case StandbyState standby -> ofStandby(standby, evidence);
            case HandOverState source -> List.of(ofSource(source, evidence));
        };
    }

    private static List<Problem> ofStandby(StandbyState state, Evidence evidence) {
        StandbyState.Loader loader = state.loader();
        Instant moment = Instant.EPOCH.plus(state.progress().checkpointMicros(), ChronoUnit.MICROS);
        if (loader.isStopped()) {
            return List.of(
                    Kind.STANDBY_STOPPED.critical(
                            "cluster",
                            "The standby has stopped, and keeps what it has: "
                                    + BackupProblems.ended(loader.problem()),
                            "Remove the cause, and it continues. If the changes are gone, run `quorate standby follow %s --again`, but only while the source runs."
                                    .formatted(state.source().target().arguments())));
        }
        if (state.stage() == StandbyState.Stage.COPYING) {
            return List.of(
                    Kind.STANDBY_LAGS.warning(
                            "cluster",
                            "The standby cannot be promoted yet: it has loaded %d of %d vShards of its first backup%s"
                                    .formatted(
                                            state.base().vshards(), VShardId.COUNT, cause(loader)),
                            "Wait for its end."));
        }
        long lagMicros = state.lagMicros(ChronoUnit.MICROS.between(Instant.EPOCH, evidence.now()));
        if (lagMicros <= LAG_MICROS_MAX) {
            return List.of();
        }
        return List.of(
                Kind.STANDBY_LAGS
                        .warning(
                                "cluster",
                                "The standby may lack the writes of the last %d s%s"
                                        .formatted(lagMicros / 1_000_000, cause(loader)),
                                "Check `quorate health` on the source, and that a node here can"
                                        + " read "
                                        + state.source().target().location()
                                        + ". If the source is lost, run `quorate standby promote"
                                        + " --force`.")
                        .criticalIf(lagMicros > StandbyState.SILENCE_MICROS_MAX)
                        .begunAt(moment));
    }

    private static String cause(StandbyState.Loader loader) {
        return loader.problem().isEmpty() ? "." : ": " + BackupProblems.ended(loader.problem());
    }

    private static Problem ofSource(HandOverState state, Evidence evidence) {
        String ofArchive =
                evidence.reports().stream()
                        .map(report -> report.host().jobs().archiveProblem())
                        .filter(problem -> !problem.isEmpty())
                        .findFirst()
                        .map(problem ->
                                " Its archive does not advance: " + BackupProblems.ended(problem))
                        .orElse("");
        String remedy =
                switch (state.stage()) {
                    case CLOSING, DRAINING ->
                            "Wait until its locks have ended and the archive has its last writes,"
                                    + " or run `quorate standby hand-over --cancel`.";
                    case HANDED_OVER ->
                            "Run `quorate standby promote` on the standby, or `quorate standby"
                                    + " hand-over --cancel` here.";
                    case CANCELLING, REOPENING ->
                            "Wait for the cancellation. If the archive is lost and the standby is"
                                    + " stopped, repeat it with --force.";
                    case FENCING, SEALED ->
                            "Send the clients to the promoted standby, and stop this cluster.";
                };
        return Kind.HANDED_OVER
                .critical(
                        "cluster",
                        "The cluster serves no clients, because it is handed over to its standby."
                                + ofArchive,
                        remedy)
                .closing(VShardSet.ALL);
    }
}
