package dev.quorate.internal.metadata;

import dev.quorate.api.ClusterRole;
import dev.quorate.internal.machine.CauseWords;
import dev.quorate.metadata.RestoreState;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.NodeId;
import java.util.List;

/// The state of a standby (rules S2 and S3). Its vShards are closed by a restore with the name
/// [#RESTORE].
///
/// @param number of that restore
public record StandbyState(
        long number, Stage stage, Source source, Base base, Progress progress, Loader loader)
        implements ClosedState {
    /// The name of a standby's restore. No backup has it.
    public static final String RESTORE = "standby";

    /// The setting with a sentence about the last promotion of this cluster.
    public static final String PROMOTED = "cluster.promoted";

    /// The setting with the id of the cluster from which this one has last taken over: its source,
    /// or its standby after a reopening by force.
    public static final String SOURCE = "cluster.promoted-from";

    /// A source stores a segment every ten minutes, also while it is idle.
    public static final long SILENCE_MICROS_MAX = 15 * 60_000_000L;

    /// How old the loader's last look at the archive may be while there is no lag.
    private static final long LOOK_MICROS_MAX = 15_000_000;

    static final int TAG = 1;

    /// What the standby does. The order is part of the format: append only.
    public enum Stage {
        /// It loads a backup.
        COPYING,
        /// It loads segments as they arrive.
        FOLLOWING,
        /// It loads up to a final segment, and seals that.
        PLANNED,
        /// It seals any head, and loads what it can.
        FORCED,
        /// It opens at its next whole state, without a seal.
        UNSEALED,
        /// It loads the source's metadata, and opens the vShards. There is no way back.
        OPENING
    }

    /// The archive that it follows.
    ///
    /// @param cluster the id of the cluster that writes it
    /// @param history of its segments
    public record Source(BackupPlans.Target target, String cluster, long history) {}

    /// The backup with which it begins.
    ///
    /// @param backup its id
    /// @param micros log time of its last write
    /// @param vshards how many vShards of it are loaded, in their order
    public record Base(String backup, long micros, int vshards) {}

    /// What the last loaded segment says about the source. The order is part of the format.
    public enum Tail {
        /// It had changes, so another one follows within seconds.
        CHANGES,
        /// It had none.
        IDLE,
        /// The source is closed, and has no later writes.
        FINAL
    }

    /// How far the rows are.
    ///
    /// @param checkpointMicros all changes up to this log time are loaded
    /// @param targetMicros no later change is loaded
    /// @param changeMicros log time of the last change up to the target; 0 for none
    /// @param caughtUpMicros when the archive last had no further segment, by this cluster's time
    public record Progress(
            long checkpointMicros,
            long targetMicros,
            long changeMicros,
            Tail tail,
            long caughtUpMicros) {
        /// The progress before the first segment.
        public static Progress after(long micros) {
            return new Progress(micros, micros, 0, Tail.CHANGES, 0);
        }

        /// Before rows up to a log time are loaded.
        public Progress loading(long micros, long lastChangeMicros) {
            return new Progress(
                    checkpointMicros,
                    Math.max(targetMicros, micros),
                    Math.max(changeMicros, lastChangeMicros),
                    tail,
                    caughtUpMicros);
        }

        /// After that.
        public Progress loaded(long micros, long lastChangeMicros, Tail next) {
            return new Progress(
                    micros,
                    Math.max(targetMicros, micros),
                    Math.max(changeMicros, lastChangeMicros),
                    next,
                    caughtUpMicros);
        }

        /// After a look at the archive that has found nothing new.
        public Progress caughtUp(long nowMicros) {
            return new Progress(checkpointMicros, targetMicros, changeMicros, tail, nowMicros);
        }
    }

    /// The node that loads.
    ///
    /// @param attempt rises with each claim, and fences earlier loaders
    /// @param renewedMicros when it last showed that it works
    /// @param problem why it does not advance; empty if it does. While it opens: why it lacks the
    ///   end of the archive
    /// @param isStopped whether that needs an operator
    public record Loader(
            NodeId node, long attempt, long renewedMicros, String problem, boolean isStopped) {
        /// Above the attempts of ordinary restores.
        public static final long FIRST_ATTEMPT = 4;

        /// The same loader with another problem, or none.
        public Loader reporting(String cause, boolean stops) {
            return new Loader(node, attempt, renewedMicros, cause, stops);
        }

        /// The same loader at a later time.
        public Loader renewed(long nowMicros) {
            return new Loader(node, attempt, nowMicros, problem, isStopped);
        }
    }

    /// The restore that keeps the vShards closed.
    public RestoreState restore() {
        return new RestoreState(RESTORE, number, RestoreState.Stage.LOADING);
    }

    /// Whether the rows are a state that the source had (rule S2).
    public boolean isWhole() {
        return stage != Stage.COPYING
                && progress.checkpointMicros == progress.targetMicros
                && progress.checkpointMicros >= base.micros;
    }

    /// The age of the newest write that may be missing, or 0 if none is known to be. An idle or
    /// closed source causes no lag.
    public long lagMicros(long nowMicros) {
        long ageMicros = Math.max(0, nowMicros - progress.checkpointMicros);
        boolean isResting =
                progress.tail == Tail.FINAL
                        || (progress.tail == Tail.IDLE && ageMicros < SILENCE_MICROS_MAX);
        if (!isResting) {
            return ageMicros;
        }
        long unseenMicros = nowMicros - progress.caughtUpMicros;
        return unseenMicros < LOOK_MICROS_MAX ? 0 : Math.min(ageMicros, unseenMicros);
    }

    /// The state after a node has taken over.
    public StandbyState claimedBy(NodeId node, long nowMicros) {
        return with(
                new Loader(node, loader.attempt + 1, nowMicros, loader.problem, loader.isStopped));
    }

    /// This state at another stage.
    public StandbyState at(Stage next) {
        return new StandbyState(number, next, source, base, progress, loader);
    }

    /// This state with another base.
    public StandbyState with(Base next) {
        return new StandbyState(number, stage, source, next, progress, loader);
    }

    /// This state with another progress.
    public StandbyState with(Progress next) {
        return new StandbyState(number, stage, source, base, next, loader);
    }

    /// This state with another loader.
    public StandbyState with(Loader next) {
        return new StandbyState(number, stage, source, base, progress, next);
    }

    /// This state without a problem.
    public StandbyState working() {
        return with(loader.reporting("", /* stops= */ false));
    }

    @Override
    public ClusterRole role() {
        return ClusterRole.STANDBY;
    }

    @Override
    public String refusal() {
        return CauseWords.STANDBY
                + switch (stage) {
                    case COPYING, FOLLOWING ->
                            "and serves no clients: use its source, or run `quorate standby"
                                    + " promote` here";
                    case PLANNED, FORCED, UNSEALED, OPENING ->
                            "and is being promoted: try again soon";
                };
    }

    @Override
    public Bytes encode() {
        BytesWriter out =
                new BytesWriter().u8(TAG).i64(number).choice(List.of(Stage.values()), stage);
        out.text(source.target.location())
                .text(source.target.keyFile())
                .text(source.cluster)
                .i64(source.history);
        out.text(base.backup).i64(base.micros).i32(base.vshards);
        out.i64(progress.checkpointMicros).i64(progress.targetMicros).i64(progress.changeMicros);
        out.choice(List.of(Tail.values()), progress.tail).i64(progress.caughtUpMicros);
        out.i64(loader.node.value()).i64(loader.attempt).i64(loader.renewedMicros);
        return out.text(loader.problem).u8(loader.isStopped ? 1 : 0).finish();
    }

    static StandbyState read(BytesReader in) {
        return new StandbyState(
                in.i64(),
                in.choice(List.of(Stage.values())),
                new Source(new BackupPlans.Target(in.text(), in.text()), in.text(), in.i64()),
                new Base(in.text(), in.i64(), in.i32()),
                new Progress(
                        in.i64(), in.i64(), in.i64(), in.choice(List.of(Tail.values())), in.i64()),
                new Loader(nodeOf(in.i64()), in.i64(), in.i64(), in.text(), in.below(2) == 1));
    }

    private static NodeId nodeOf(long value) {
        if (value < 1) {
            throw new MalformedBytes("no node has the id " + value);
        }
        return new NodeId(value);
    }
}
