package dev.quorate.internal.kv.transaction;

import dev.quorate.internal.check.CheckMessage.Stage;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.state.StepExecutor;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.request.RequestSize;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.resp.ReplyLimit;
import dev.quorate.internal.node.transaction.SlotAccess;
import dev.quorate.internal.node.transaction.Workspace;
import dev.quorate.internal.rows.fetch.FetchedRows;
import dev.quorate.internal.rows.fetch.KeyRead;
import dev.quorate.internal.rows.fetch.RowWorkspace;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.HeldKeys;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.Receivers;
import dev.quorate.internal.rows.keyspace.Semantics;
import dev.quorate.internal.rows.keyspace.Work;
import dev.quorate.internal.transaction.SlotBytes;
import dev.quorate.types.Bytes;
import dev.quorate.types.SlotSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/// The private copy of the store on which one run executes its requests. Not thread-safe.
final class StoreWorkspace implements Workspace, HeldKeys {

    /// A request that fetches undeclared keys more often runs again as a large one. It then has
    /// time for many more, and no other client waits for the end of its run.
    private static final int SMALL_FETCHES_MAX = 32;

    private static final int FETCHED_TOGETHER = 8_192;

    /// The result of a request.
    ///
    /// @param usedOtherSlots whether it has used a slot that it does not name
    record Result(Reply reply, boolean usedOtherSlots, boolean hasPublished) {}

    private final SlotAccess access;
    private final RowWorkspace rows;
    private final FetchedRows stored;

    private final Keyspace keys;

    private @Nullable Receivers receivers;

    // of the present request
    private SlotSet named = SlotSet.NONE;
    private @Nullable StagedElements staging;
    private boolean usedOtherSlots;
    private boolean needsStaging;
    private int undeclaredFetches;

    /// Keys expire up to this time, even if their groups have not reached it.
    private long expiresUntilMicros;

    /// The first expiry of a key that the present request has found.
    private long firstExpiryMicros;

    StoreWorkspace(SlotAccess access) {
        this.access = access;
        rows = new RowWorkspace(access, this);
        stored = rows.stored();
        keys = rows.keys();
    }

    SlotAccess access() {
        return access;
    }

    /// Fetches the keys that the next requests name.
    void fetch(List<KeyRead> reads) {
        stored.fetch(reads);
    }

    /// Sets the rules of the next requests. They must be those of the cluster's version, because
    /// all replicas store the resulting rows.
    void follow(Semantics semantics) {
        keys.follow(semantics);
    }

    /// Lets scripts count the receivers of their messages.
    void countWith(Receivers counter) {
        receivers = counter;
    }

    /// Fetches values for a large request. To save memory, a further run fetches them again.
    void fetchMany(List<KeyRead> reads) {
        for (int from = 0; from < reads.size(); from += FETCHED_TOGETHER) {
            List<KeyRead> some =
                    reads.subList(from, Math.min(reads.size(), from + FETCHED_TOGETHER));
            stored.fetch(some);
            some.forEach(
                    read -> access.readUncached(read.encoded().slot(), read.encoded().content()));
        }
    }

    /// Lets requests write ahead of the commit; only for a job that runs alone.
    void allowStaging(AtomicInteger usedByJob) {
        staging = new StagedElements(access, usedByJob, keys::store);
    }

    /// Executes a request.
    ///
    /// @param home the slot whose group publishes its messages
    /// @param hasWriteLocks whether a commit follows, which advances the log time of all its groups
    ///   to `micros` (rule R33). Otherwise a key that expired only here could return in the next
    ///   read
    /// @return null if it has changed nothing, and needs [#allowStaging]
    /// @throws ExpiredMeanwhile if the request has not seen all keys at one time
    @Nullable Result execute(
            SlotRequest request, int home, long micros, boolean isLarge, boolean hasWriteLocks) {
        expiresUntilMicros = hasWriteLocks ? micros : 0;
        firstExpiryMicros = Cell.NEVER;
        named = request.slots();
        stored.allowLarge(isLarge);
        usedOtherSlots = false;
        needsStaging = false;
        undeclaredFetches = 0;
        Reply reply;
        try {
            stored.limit(
                    request.limit().isNone() || hasScript(request.step())
                            ? ReplyLimit.NONE.bytes()
                            : request.limit().bytes());
            reply = StepExecutor.execute(keys, request.step(), micros, isLarge, request.limit());
        } finally {
            stored.limit(ReplyLimit.NONE.bytes());
        }
        if (firstExpiryMicros != Cell.NEVER && firstExpiryMicros < access.nextMicros()) {
            throw new ExpiredMeanwhile(stored.slots());
        }
        boolean hasPublished = keys.changes().hasPublished();
        if (request.step() instanceof Step.Change) {
            rows.wrote(home);
        }
        return needsStaging ? null : new Result(reply, usedOtherSlots, hasPublished);
    }

    private static boolean hasScript(Step request) {
        return StepKeys.commandsOf(request).stream()
                .anyMatch(step -> ScriptReach.scriptOf(step) != null);
    }

    /// How often the last request has fetched keys that it does not name.
    int undeclaredFetches() {
        return undeclaredFetches;
    }

    /// Whether the present job has written so much that its further requests should wait.
    boolean isFull() {
        return keys.work().isFull() || keys.work().left() < Work.STEPS_MAX / 2;
    }

    @Override
    public void savepoint() {
        rows.savepoint();
    }

    @Override
    public void rollBack() {
        rows.rollBack();
    }

    @Override
    public List<SlotBytes> writes() {
        return rows.writes();
    }

    @Override
    public boolean isLive(Bytes key, Cell cell, boolean isUnsaved) {
        boolean isLive =
                cell.liveAt(expiresUntilMicros)
                        && (isUnsaved || isChanged(key) || stored.header(key).isLive());
        if (isLive) {
            firstExpiryMicros = Math.min(firstExpiryMicros, cell.expiryMicros());
        }
        return isLive;
    }

    private boolean isChanged(Bytes key) {
        return rows.saved().containsKey(FetchedRows.ROWS.data(key));
    }

    @Override
    public @Nullable Bytes header(Bytes key) {
        Optional<Bytes> change = rows.saved().get(FetchedRows.ROWS.data(key));
        Bytes row = change == null ? stored.header(key).row() : change.orElse(Bytes.EMPTY);
        return row.isEmpty() ? null : row;
    }

    @Override
    public long version(Bytes key) {
        return isChanged(key) && !keys.keepsVersion(key) ? 0 : stored.header(key).version();
    }

    @Override
    public void use(List<Bytes> used) {
        SlotSet slots = StepKeys.slotsOf(used);
        usedOtherSlots |= !named.containsAll(slots);
        List<Bytes> missing = used.stream().filter(key -> !stored.has(key)).distinct().toList();
        if (missing.isEmpty()) {
            return;
        }
        if (++undeclaredFetches > SMALL_FETCHES_MAX && !keys.work().isLarge()) {
            throw LimitExceeded.ofWideRequest();
        }
        try {
            // a key is cached here and by the run
            new RequestSize(stored.keyBytes(), 2L * (stored.keyCount() + missing.size()))
                    .requireMemory();
        } catch (RefusedException tooMany) {
            throw new LimitExceeded(String.valueOf(tooMany.getMessage()));
        }
        stored.fetchUndeclared(missing);
    }

    @Override
    public long receivers(Bytes channel, boolean isSharded) {
        return Objects.requireNonNull(receivers).count(channel, isSharded);
    }

    @Override
    public long newStamps(Bytes key, int count) {
        return rows.newStamps(StepKeys.slotOf(key), count);
    }

    @Override
    public Stage stage(Bytes key) {
        if (staging == null) {
            needsStaging = true;
            throw new LimitExceeded("ERR this command needs locks of its own");
        }
        int slot = StepKeys.slotOf(key);
        Stage stage = staging.begin(slot);
        stored.addCollection(slot, stage.stamp(), 2, /* isStored= */ true);
        return stage;
    }
}
