package dev.quorate.internal.kv.transaction;

import dev.quorate.api.Outcome;
import dev.quorate.internal.kv.command.KvWrite.Step;
import dev.quorate.internal.kv.state.StepKeys;
import dev.quorate.internal.kv.type.Refusals;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.node.Scheduler;
import dev.quorate.internal.node.call.view.SlotViews;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.node.Queries;
import dev.quorate.node.RejectedException;
import dev.quorate.node.Shards;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.GroupId;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import dev.quorate.types.VShardSet;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the keys of one `MGET` or `EXISTS` from open views: one [KeyLookup] for each group, and
/// further ones only for what exceeds a page.
final class ViewLookups {
    /// Groups that are read at once. Each has one page in memory.
    private static final int GROUPS_AT_ONCE = 8;

    /// A lookup that has had this long is not repeated.
    private static final Duration LAST_TIME = Duration.ofSeconds(30);

    /// How the reading has ended.
    sealed interface Result {
        /// With the reply to the request.
        record Answered(Reply reply) implements Result {}

        /// A key that was found may have expired in another group, and so may keys that were not.
        record Expired() implements Result {}

        /// A view was lost, a value is too long, or the client has left.
        record Unread() implements Result {}
    }

    /// The reply for the keys at the positions `wanted`, from `from` on.
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Page(KeyLookup.Found found, int[] wanted, int from) {}

    private final SlotViews views;
    private final SlotRequest request;
    private final boolean isLarge;
    private final int pageBytes;
    private final BooleanSupplier isCancelled;
    private final List<Bytes> keys;
    private final boolean wantsValues;

    /// The positions of the keys in the request, sorted by vShard as the rows are.
    private final int[] positions;

    /// Where each vShard begins in `positions`.
    private final int[] starts = new int[VShardId.COUNT + 1];

    private final Queue<Page> pages = new ConcurrentLinkedQueue<>();
    private final AtomicLong present = new AtomicLong();
    private final AtomicLong valueBytes = new AtomicLong();
    private final AtomicReference<@Nullable Result> early = new AtomicReference<>();

    /// @param isLarge whether the node has reserved memory for a large request and reply
    ViewLookups(
            SlotViews views,
            SlotRequest request,
            boolean isLarge,
            int pageBytes,
            BooleanSupplier isCancelled) {
        this.views = views;
        this.request = request;
        this.isLarge = isLarge;
        this.pageBytes = pageBytes;
        this.isCancelled = isCancelled;
        keys = StepKeys.of(request.step());
        wantsValues = request.step() instanceof Step.Ask(KvQuery.GetMany _);
        positions = new int[keys.size()];
        sortByVShard();
    }

    /// A counting sort.
    private void sortByVShard() {
        int[] vshards = new int[keys.size()];
        for (int i = 0; i < vshards.length; i++) {
            vshards[i] = StepKeys.slotOf(keys.get(i)) / KeySlot.PER_VSHARD;
            starts[vshards[i] + 1]++;
        }
        for (int vshard = 0; vshard < VShardId.COUNT; vshard++) {
            starts[vshard + 1] += starts[vshard];
        }
        int[] next = starts.clone();
        for (int i = 0; i < vshards.length; i++) {
            positions[next[vshards[i]]++] = i;
        }
    }

    /// Blocks until all keys are read.
    Result run(Scheduler scheduler) {
        if (!views.isComplete()) {
            return new Result.Unread();
        }
        views.keepOpen();
        Queue<GroupId> groups = new ConcurrentLinkedQueue<>(views.groups());
        scheduler.join(
                CompletableFuture.allOf(
                        Stream.generate(() ->
                                        CompletableFuture.runAsync(
                                                () -> readAll(groups), scheduler::spawn))
                                .limit(Math.min(GROUPS_AT_ONCE, groups.size()))
                                .toArray(CompletableFuture<?>[]::new)));
        Result result = early.get();
        return result == null ? new Result.Answered(reply()) : result;
    }

    private void readAll(Queue<GroupId> groups) {
        try {
            for (GroupId group = groups.poll(); group != null; group = groups.poll()) {
                read(views.queriesOf(group), positionsOf(views.vshardsOf(group)));
            }
        } catch (RejectedException _) {
            // a transaction reports the cause, if it lasts
            early.compareAndSet(null, new Result.Unread());
        }
    }

    private int[] positionsOf(VShardSet vshards) {
        return vshards.toBitSet().stream()
                .flatMap(vshard -> Arrays.stream(positions, starts[vshard], starts[vshard + 1]))
                .toArray();
    }

    private void read(Queries view, int[] wanted) {
        int done = 0;
        while (done < wanted.length && early.get() == null) {
            KeyLookup.Found found =
                    lookUp(
                            view,
                            new KeyLookup.Request(
                                    views.earliestMicros(),
                                    wantsValues,
                                    pageBytes,
                                    page(wanted, done)));
            if (found.firstExpiryMicros() <= views.latestMicros()) {
                early.compareAndSet(null, new Result.Expired());
            } else if (found.keys() == 0 || isCancelled.getAsBoolean()) {
                early.compareAndSet(null, new Result.Unread());
            } else {
                take(new Page(found, wanted, done));
                done += found.keys();
            }
            if (valueBytes.get() > Limits.ANSWER_BYTES_MAX) {
                early.compareAndSet(
                        null,
                        new Result.Answered(
                                Refusals.reply(LimitExceeded.ofReply(Limits.ANSWER_BYTES_MAX))));
            }
        }
    }

    /// A busy node gets more time, since a transaction would give it far more work.
    private static KeyLookup.Found lookUp(Queries view, KeyLookup.Request asked) {
        for (Duration time = Shards.DEFAULT_DEADLINE; ; time = time.multipliedBy(3)) {
            try {
                return view.within(time).gather(KeyLookup.OPERATION, asked);
            } catch (RejectedException rejected) {
                if (rejected.outcome().code() != Outcome.Code.TIMEOUT
                        || time.compareTo(LAST_TIME) >= 0) {
                    throw rejected;
                }
            }
        }
    }

    private List<Bytes> page(int[] wanted, int from) {
        List<Bytes> page = new ArrayList<>();
        long bytes = 0;
        for (int i = from; i < wanted.length && bytes < pageBytes; i++) {
            page.add(keys.get(wanted[i]));
            bytes += Integer.BYTES + page.getLast().length();
        }
        return page;
    }

    /// Keeps a page while the request has memory for it, and counts all. Values become objects only
    /// at the end: garbage collections would copy each of them, and stop the writers meanwhile.
    private void take(Page page) {
        present.addAndGet(page.found().present());
        if (wantsValues && valueBytes.addAndGet(page.found().valueBytes()) <= roomBytes()) {
            pages.add(page);
        }
    }

    private long roomBytes() {
        return isLarge
                ? Limits.ANSWER_BYTES_MAX
                : Math.min(request.limit().bytes(), Limits.SMALL_ANSWER_BYTES_MAX);
    }

    private Reply reply() {
        if (!wantsValues) {
            return new Reply.Int(present.get());
        }
        Reply[] values = new Reply[keys.size()];
        Arrays.fill(values, Reply.NIL);
        for (Page page = pages.poll(); page != null; page = pages.poll()) {
            BytesReader in = new BytesReader(page.found().values());
            for (int i = 0; i < page.found().keys(); i++) {
                if (in.below(2) == KeyLookup.PRESENT) {
                    values[page.wanted()[page.from() + i]] = new Reply.Bulk(in.bytes());
                }
            }
        }
        Reply reply = new Reply.Sequence(Arrays.asList(values));
        boolean fits =
                isLarge
                        || (valueBytes.get() <= roomBytes()
                                && request.limit().admits(reply, /* hasScript= */ false));
        return fits
                ? reply
                : new Reply.TooLarge(Reply.HEADER_BYTES * (keys.size() + 1) + valueBytes.get());
    }
}
