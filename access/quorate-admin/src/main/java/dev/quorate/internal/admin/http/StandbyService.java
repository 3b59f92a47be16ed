package dev.quorate.internal.admin.http;

import dev.quorate.api.ClusterRole;
import dev.quorate.internal.admin.http.AdminRequests.RestoreSource;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.backups.jobs.BackupJobs;
import dev.quorate.internal.backups.objects.TargetAddress;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.EmptyStandby;
import dev.quorate.internal.metadata.HandOverState;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Quorate;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A standby and a hand-over over HTTP. A change is asked for, and the cluster completes it.
public final class StandbyService implements HttpService {
    private final Quorate node;
    private final BackupJobs jobs;

    /// The document at `/v1/standby`. What does not apply is empty, or 0.
    ///
    /// @param role `active`, `standby` or `handed-over`
    /// @param stage of a standby: `copying`, `following`, `planned`, `forced`, `unsealed` or
    ///   `opening`. Of a source: `closing`, `draining`, `handed-over`, `cancelling`, `reopening`,
    ///   `fencing` or `sealed`
    /// @param location the archive that a standby follows
    /// @param moment it has all writes up to then, in ISO 8601; empty while it loads its first
    ///   backup
    /// @param lagSeconds how long the oldest write that it may lack has been waiting
    /// @param vshards how many it has loaded of that backup
    /// @param loader the node that loads
    /// @param problem why it does not advance
    /// @param stopped whether that needs an operator
    /// @param promotion a sentence about the last promotion of this cluster
    public record StandbyDocument(
            String role,
            String stage,
            String location,
            String moment,
            double lagSeconds,
            int vshards,
            long loader,
            String problem,
            boolean stopped,
            String promotion) {
        /// The stage of a standby that follows no archive yet.
        public static final String EMPTY = "empty";

        static StandbyDocument of(MetadataView view, long nowMicros) {
            String promotion = view.settings().getOrDefault(StandbyState.PROMOTED, "");
            return switch (ClosedState.in(view)) {
                case null -> withoutArchive(ClusterRole.ACTIVE, "", promotion);
                case EmptyStandby empty -> withoutArchive(empty.role(), EMPTY, promotion);
                case HandOverState source ->
                        withoutArchive(source.role(), label(source.stage()), promotion);
                case StandbyState standby -> {
                    long micros = standby.progress().checkpointMicros();
                    boolean hasMoment =
                            standby.stage() != StandbyState.Stage.COPYING
                                    && micros >= standby.base().micros();
                    yield new StandbyDocument(
                            label(standby.role()),
                            label(standby.stage()),
                            standby.source().target().location(),
                            hasMoment
                                    ? Instant.EPOCH.plus(micros, ChronoUnit.MICROS).toString()
                                    : "",
                            standby.lagMicros(nowMicros) / 1e6,
                            standby.base().vshards(),
                            standby.loader().node().value(),
                            standby.loader().problem(),
                            standby.loader().isStopped(),
                            promotion);
                }
            };
        }

        private static StandbyDocument withoutArchive(
                ClusterRole role, String stage, String promotion) {
            return new StandbyDocument(label(role), stage, "", "", 0, 0, 0, "", false, promotion);
        }

        /// The word for a role or a stage.
        public static String label(Enum<?> constant) {
            return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// The archive to follow.
    ///
    /// @param directory an absolute path on the nodes' machines, or `s3://BUCKET/PREFIX`
    /// @param keyFile an absolute path there; absent without encryption
    /// @param again lets a standby drop its data, and begin with the latest backup
    public record FollowRequest(
            String directory, @Nullable String keyFile, @Nullable Boolean again) {}

    /// A promotion.
    ///
    /// @param force although the source has not handed over
    /// @param noSeal with `force`: without a change of the archive
    /// @param dryRun only says what would be lost
    public record PromoteRequest(
            @Nullable Boolean force, @Nullable Boolean noSeal, @Nullable Boolean dryRun) {
        StandbyState.Stage mode() {
            if (isSet(noSeal) && !isSet(force)) {
                throw new IllegalArgumentException("no_seal needs force.");
            }
            if (isSet(noSeal)) {
                return StandbyState.Stage.UNSEALED;
            }
            return isSet(force) ? StandbyState.Stage.FORCED : StandbyState.Stage.PLANNED;
        }
    }

    /// A hand-over.
    ///
    /// @param cancel reopens the cluster instead
    /// @param force with `cancel`: although a standby may have been promoted
    /// @param dryRun only says what would be lost
    public record HandOverRequest(
            @Nullable Boolean cancel, @Nullable Boolean force, @Nullable Boolean dryRun) {}

    public StandbyService(Quorate node, BackupJobs jobs) {
        this.node = node;
        this.jobs = jobs;
    }

    private static boolean isSet(@Nullable Boolean flag) {
        return Boolean.TRUE.equals(flag);
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.STANDBY.serve(
                rules,
                () -> StandbyDocument.of(node.metadata().view(), node.internal().clusterMicros()));
        AdminApi.STANDBY_FOLLOW.serve(rules, (_, body) -> follow(body));
        AdminApi.STANDBY_PROMOTE.serve(
                rules,
                (_, body) -> new Done(jobs.standby().promote(body.mode(), !isSet(body.dryRun()))));
        AdminApi.STANDBY_HAND_OVER.serve(rules, (_, body) -> handOver(body));
    }

    private Done follow(FollowRequest body) throws IOException {
        TargetAddress source =
                new RestoreSource(body.directory(), /* at= */ null, body.keyFile()).address();
        if (isSet(body.again())) {
            jobs.followAgain(source);
        } else {
            jobs.follow(source);
        }
        return new Done("The standby is being set up: " + source + ".");
    }

    private Done handOver(HandOverRequest body) throws IOException {
        if (isSet(body.force()) && !isSet(body.cancel())) {
            throw new IllegalArgumentException("force needs cancel.");
        }
        boolean acts = !isSet(body.dryRun());
        return new Done(
                isSet(body.cancel())
                        ? jobs.standby().cancelHandOver(isSet(body.force()), acts)
                        : jobs.standby().handOver(acts));
    }
}
