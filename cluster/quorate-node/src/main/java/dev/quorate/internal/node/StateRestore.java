package dev.quorate.internal.node;

import dev.quorate.internal.backup.BackupManifest;
import dev.quorate.internal.backup.MetadataRestore;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.ServiceVersions;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.internal.metadata.rules.RestoreRules;
import dev.quorate.internal.node.BackupCut.Failed;
import dev.quorate.internal.node.call.ClientNode;
import dev.quorate.internal.node.call.EntityHost;
import dev.quorate.internal.node.call.ProgramRecord;
import dev.quorate.internal.node.call.ProgramSchemas;
import dev.quorate.internal.node.identity.GroupZero;
import dev.quorate.internal.node.runtime.RequestGateway;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.metadata.RestoreState;
import dev.quorate.metadata.RestoreState.Stage;
import dev.quorate.metadata.RestoreStep;
import dev.quorate.node.Quorate;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// Loads a backup into a cluster without data. Group 0 records each stage before its first step, so
/// any node can continue or cancel an interrupted restore.
///
/// Methods block; meant for virtual threads. Thread-safe.
public final class StateRestore {

    // A vShard is closed under attempt 1. Each higher attempt first removes all that it holds.
    private static final long LOADING = 2;
    private static final long CANCELLING = 3;

    /// Above the attempts of all loaders of a standby (rule S10).
    private static final long CANCELLING_STANDBY = Long.MAX_VALUE;

    private static final int METADATA_ATTEMPTS = 20;

    private final ShardChangeSender changes;
    private final GroupZero zero;
    private final BackupCut state;
    private final List<VShardId> vshards;
    private final @Nullable EntityHost entities;
    private @Nullable ProgramSchemas program;
    private final ClientNode.Versions versions;

    StateRestore(
            RequestGateway gateway,
            GroupZero zero,
            BackupCut state,
            List<VShardId> vshards,
            @Nullable EntityHost entities,
            ClientNode.Versions versions) {
        this.versions = versions;
        this.entities = entities;
        this.zero = zero;
        this.vshards = vshards;
        changes = new ShardChangeSender(gateway);
        this.state = state;
    }

    /// Checks that this node's program can read the entities of a backup.
    ///
    /// @throws BackupCut.Failed if it cannot
    public void requireReadable(Map<String, Bytes> shapes) {
        String refusal = entities == null ? "" : program().refusalOfBackup(shapes);
        if (!refusal.isEmpty()) {
            throw new BackupCut.Failed(refusal);
        }
    }

    private synchronized ProgramSchemas program() {
        if (program == null) {
            program = new ProgramSchemas(Objects.requireNonNull(entities));
        }
        return program;
    }

    /// Takes the record of backfills and retired fields from a backup, while a restore keeps
    /// backfills from running (rule V7).
    ///
    /// @throws BackupCut.Failed if group 0 does not store it
    public void adopt(Map<String, Bytes> shapes) {
        if (entities == null) {
            return;
        }
        entities.types().keySet().stream()
                .filter(shapes::containsKey)
                .forEach(type -> versions.activate(type, 1));
        MetadataView view = zero.view();
        ProgramRecord next = program().restoring(view, shapes);
        if (!next.equals(ProgramRecord.in(view))) {
            var _ = commit(next.entryAfter(view));
        }
    }

    /// The entity types that this node's program has retired, and so need not read.
    public Set<String> retiredEntities() {
        return entities == null ? Set.of() : entities.retired();
    }

    /// Begins to use the versions of entity types that rows may have, so that no node with an
    /// earlier program starts any more.
    ///
    /// @return a version that is not active yet, as text; empty if all are
    public String activate(Map<String, Integer> entityVersions) {
        String waiting = "";
        for (Map.Entry<String, Integer> type : entityVersions.entrySet()) {
            if (!versions.activate(type.getKey(), type.getValue())) {
                waiting =
                        "version %d of entity %s, which %s lack"
                                .formatted(
                                        type.getValue(),
                                        type.getKey(),
                                        new ServiceVersions(zero.view())
                                                .lacking(type.getKey(), type.getValue()));
            }
        }
        return waiting;
    }

    /// The vShards that a restore covers, ascending.
    public List<VShardId> vshards() {
        return vshards;
    }

    /// The vShards of a restore, as it loads them.
    ///
    /// @param number from [#begin]
    public ClosedShards shards(long number) {
        return shards(number, LOADING);
    }

    /// The vShards of a restore, for another attempt.
    public ClosedShards shards(long number, long attempt) {
        return new ClosedShards(changes, zero, number, attempt);
    }

    /// The pieces of an application's backup as this cluster loads them: adapted services need
    /// rows.
    public Iterator<Bytes> converted(Iterator<Bytes> pieces) {
        EntityHost host = entities;
        return host == null
                ? pieces
                : StreamSupport.stream(
                                Spliterators.spliteratorUnknownSize(pieces, Spliterator.ORDERED),
                                false)
                        .map(host::rowsOf)
                        .iterator();
    }

    /// The instance of a node, for Quorate's own backups.
    public static StateRestore of(Quorate node) {
        return node.internal().newStateRestore();
    }

    /// Begins to load a backup into all vShards. Their clients wait until [#load] has ended.
    ///
    /// An interrupted restore continues when it is repeated.
    ///
    /// @param name of the backup
    /// @param check throws if there is data. Runs at first, and again while no group accepts
    ///   writes; not when a restore continues to load
    /// @return the number under which the vShards are loaded
    /// @throws Failed if the cluster does not answer, vShards are moving, or another restore is
    ///   incomplete
    public long begin(String name, Consumer<List<GroupId>> check) {
        String word = name.replace(' ', '_');
        MetadataView view = state.confirmed();
        ClosedState closed =
                name.equals(StandbyState.RESTORE)
                        ? ClosedState.withData(view)
                        : ClosedState.in(view);
        if (closed != null) { // S10
            throw new Failed(closed.refusal());
        }
        RestoreState restore = RestoreState.in(view.settings());
        if (restore != null
                && restore.stage() != Stage.CLOSING
                && restore.stage() != Stage.LOADING) {
            reopen(restore);
            restore = null;
        }
        if (restore == null) {
            // a cluster with data is not disturbed
            check.accept(BackupCut.owners(zero.view()));
            restore = enter(new RestoreState(word, 0, Stage.CLOSING));
        } else if (!restore.name().equals(word)) {
            // the end of the archive is another moment once the archive has grown
            int at = restore.name().indexOf('@');
            String point = at < 0 ? "backup" : restore.name().substring(at + 1);
            throw new Failed(
                    restore.refusal()
                            + (at < 0 && !word.contains("@")
                                    ? ""
                                    : ". Repeat it with `--at " + point + "`"));
        }
        if (restore.stage() == Stage.CLOSING) {
            close(restore, check);
        }
        return restore.number();
    }

    private void close(RestoreState restore, Consumer<List<GroupId>> check) {
        List<GroupId> owners = BackupCut.owners(state.confirmed());
        try {
            if (!shards(restore.number()).close(vshards)) {
                throw new Failed("the groups did not all accept a restore; repeat it");
            }
            check.accept(owners);
        } catch (Throwable refused) {
            reopen(enter(restore.at(Stage.WITHDRAWING)));
            throw refused;
        }
        enter(restore.at(Stage.LOADING));
    }

    /// The restore that has begun and not ended, as far as this node has applied group 0; null for
    /// none.
    public @Nullable RestoreState incomplete() {
        return RestoreState.in(zero.view().settings());
    }

    /// Ends an incomplete restore, whichever node runs it. vShards that are loaded keep their data,
    /// and the others are empty.
    ///
    /// @return false if there is none
    /// @throws Failed if the cluster does not answer
    public boolean cancel() {
        RestoreState restore = RestoreState.in(state.confirmed().settings());
        if (restore == null) {
            return false;
        }
        boolean hasLoaded = restore.stage() == Stage.LOADING || restore.stage() == Stage.CANCELLING;
        reopen(enter(restore.at(hasLoaded ? Stage.CANCELLING : Stage.WITHDRAWING)));
        return true;
    }

    private void reopen(RestoreState restore) {
        ClosedShards shards =
                shards(
                        restore.number(),
                        restore.name().equals(StandbyState.RESTORE)
                                ? CANCELLING_STANDBY
                                : CANCELLING);
        // also vShards that were never closed, since a late step could still close them
        var _ = shards.close(vshards);
        if (restore.stage() == Stage.CANCELLING) {
            var _ = shards.empty(vshards);
        }
        shards.withdraw(vshards);
        enter(restore.at(Stage.CANCELLED));
    }

    /// Records a stage in group 0, and returns it with the number of the restore.
    private RestoreState enter(RestoreState next) {
        MetadataView view = state.confirmed();
        String refusal = RestoreRules.refusal(view.settings(), view.vshardMoves(), next);
        if (refusal != null) {
            throw new Failed(refusal);
        }
        long index = commit(new RestoreStep(next));
        return next.stage() == Stage.CLOSING
                ? new RestoreState(next.name(), index, next.stage())
                : next;
    }

    private long commit(MetadataEntry entry) {
        return ClosedStates.commit(zero, entry);
    }

    /// Loads the application's part of group 0, or what an interruption has left of it.
    ///
    /// @param number from [#begin]
    /// @throws Failed if group 0 does not accept it
    public void loadMetadata(String name, long number, MetadataRestore metadata) {
        RestoreState restore = new RestoreState(name.replace(' ', '_'), number, Stage.LOADING);
        for (int failures = 0; ; ) {
            MetadataEntry next = metadata.next(state.confirmed(), restore);
            if (next == null) {
                return;
            }
            try {
                commit(next);
                failures = 0;
            } catch (Failed failed) {
                // fails with the cause if the restore was cancelled; otherwise another node was
                // faster
                enter(restore);
                if (++failures == METADATA_ATTEMPTS) {
                    throw failed;
                }
            }
        }
    }

    /// Takes over the timed locks of a standby's source. It may be repeated until the standby ends.
    ///
    /// @param entries see [BackupManifest#timedLocks]
    public void adoptTimedLocks(StandbyState standby, List<Bytes> entries) {
        for (Bytes entry : entries) {
            commit(
                    new MetadataEntry.Batch(
                            List.of(
                                    new RestoreStep(standby.restore()),
                                    MetadataCodec.decode(entry))));
        }
    }

    /// Empties all vShards that have not begun to load, which otherwise happens before the first
    /// piece of each.
    public void emptyAll(long number) {
        var _ = shards(number).empty(vshards);
    }

    /// Loads a vShard, unless it was loaded before the restore was interrupted.
    ///
    /// @param number from [#begin]
    /// @param pieces what was exported
    /// @param stampMicros log time of the saved state: the group's log time is later afterwards
    /// @throws Failed if its group does not answer
    public void load(long number, VShardId vshard, Iterable<Bytes> pieces, long stampMicros) {
        if (isLoading(number, vshard)) {
            send(number, vshard, pieces);
            activate(number, vshard, stampMicros);
        }
    }

    /// Whether a vShard still receives the backup; false after [#activate]. The first call removes
    /// what deleted keys have left in it.
    ///
    /// @throws Failed if its group does not answer
    public boolean isLoading(long number, VShardId vshard) {
        return !shards(number).empty(List.of(vshard)).isEmpty();
    }

    private void send(long number, VShardId vshard, Iterable<Bytes> pieces) {
        ClosedShards shards = shards(number);
        for (Bytes piece : pieces) {
            shards.load(vshard, piece);
        }
        shards.flush();
    }

    /// Ends the loading of a vShard: clients can use it.
    ///
    /// @param stampMicros as for [#load]
    /// @throws Failed if its group does not answer
    public void activate(long number, VShardId vshard, long stampMicros) {
        shards(number).open(List.of(vshard), stampMicros);
    }

    /// Ends the restore after all vShards were loaded.
    ///
    /// @param number from [#begin]
    /// @throws Failed if it was cancelled
    public void end(String name, long number) {
        enter(new RestoreState(name.replace(' ', '_'), number, Stage.DONE));
    }

    /// Ends a standby whose vShards are open, and with it its restore.
    ///
    /// @param sentence about its promotion, for the operator
    public void endStandby(StandbyState standby, String sentence) {
        long _ =
                commit(
                        new MetadataEntry.Batch(
                                List.of(
                                        new RestoreStep(standby.restore().at(Stage.DONE)),
                                        new MetadataEntry.SetClusterSetting(
                                                StandbyState.SOURCE, standby.source().cluster()),
                                        new MetadataEntry.SetClusterSetting(
                                                StandbyState.PROMOTED, sentence))));
    }

    /// Ends the incomplete restore. Unlike [#end(String, long)], it does not notice a cancellation
    /// that is complete.
    public void end() {
        RestoreState restore = RestoreState.in(state.confirmed().settings());
        if (restore != null) {
            end(restore.name(), restore.number());
        }
    }

    /// Names the restore that is incomplete and the last one; changes with each restore.
    public String last() {
        var settings = zero.view().settings();
        return settings.getOrDefault(RestoreState.INCOMPLETE, "")
                + '/'
                + settings.getOrDefault(RestoreState.LAST, "");
    }
}
