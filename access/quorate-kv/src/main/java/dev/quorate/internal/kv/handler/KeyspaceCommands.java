package dev.quorate.internal.kv.handler;

import dev.quorate.internal.kv.command.DatabaseSizes;
import dev.quorate.internal.kv.command.KeyPage;
import dev.quorate.internal.kv.command.KvWrite;
import dev.quorate.internal.kv.request.ScanOptions;
import dev.quorate.internal.kv.route.MasterShards;
import dev.quorate.internal.kv.route.PageWalk;
import dev.quorate.internal.kv.route.RemainingShards;
import dev.quorate.internal.kv.route.ScanCursor;
import dev.quorate.internal.kv.route.ScanStep;
import dev.quorate.internal.kv.route.ShardRoute;
import dev.quorate.internal.listener.client.Plan;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.listener.topology.ListenerRole;
import dev.quorate.internal.node.GivingUp;
import dev.quorate.internal.types.Limits;
import dev.quorate.kv.command.Database;
import dev.quorate.kv.command.KvQuery;
import dev.quorate.types.Bytes;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardSet;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Commands on all keys: `SCAN`, `KEYS`, `DBSIZE`, `RANDOMKEY`, `FLUSHDB`. Each works in steps of
/// limited cost, so none delays other requests for long. Thread-safe.
final class KeyspaceCommands {
    private static final long ANSWER_BYTES = 64 << 10;

    private static final int PAGE_ROWS = 1_000;
    private static final Reply TOO_LARGE =
            new Reply.Failure(
                    "ERR reply exceeds "
                            + Limits.SMALL_ANSWER_BYTES_MAX
                            + " bytes: use SCAN instead");

    private final MasterShards shards;
    private final ShardRoute route;
    private final ListenerRole role;
    private final AtomicInteger scanWidth = new AtomicInteger(1);

    /// @param route must forward requests, because this node need not lead what it covers
    KeyspaceCommands(MasterShards shards, ShardRoute route, ListenerRole role) {
        this.shards = shards;
        this.route = route;
        this.role = role;
    }

    Plan planSize(Database database) {
        return new Plan.Exclusive(
                () -> {
                    CompletableFuture<Reply> counted = sizes(/* withExpiring= */ false);
                    return GivingUp.on(
                            counted, counted.thenApply(reply -> keysIn(database, reply)));
                },
                ANSWER_BYTES,
                true);
    }

    private static Reply keysIn(Database database, Reply counted) {
        DatabaseSizes sizes = DatabaseSizes.of(counted);
        return sizes == null ? counted : new Reply.Int(sizes.keys(database));
    }

    /// Counts the stored keys, also expired ones; see [DatabaseSizes#of]. Each vShard counts once,
    /// unless a node is older than queries. The future never fails.
    CompletableFuture<Reply> sizes(boolean withExpiring) {
        List<VShardSet> groups = shards.counted().groups();
        return groups.isEmpty() || !route.hasQueries()
                ? sumOf(groups.stream().map(group -> size(group, withExpiring)).toList())
                : route.count(
                        groups.stream().reduce(VShardSet.NONE, VShardSet::union), withExpiring);
    }

    /// Like [#sizes], but without the writes of transactions that still hold their locks.
    CompletableFuture<Reply> sizesBesideLocks() {
        return sumOf(
                shards.counted().groups().stream()
                        .map(group -> size(group, /* withExpiring= */ true))
                        .toList());
    }

    private CompletableFuture<Reply> size(VShardSet group, boolean withExpiring) {
        return ask(group, new KvQuery.Count(group, true, withExpiring));
    }

    private static CompletableFuture<Reply> sumOf(List<CompletableFuture<Reply>> sizes) {
        return joined(
                sizes,
                DatabaseSizes.NONE.toReply(),
                (sum, next) ->
                        Objects.requireNonNull(DatabaseSizes.of(sum))
                                .plus(Objects.requireNonNull(DatabaseSizes.of(next)))
                                .toReply());
    }

    Plan planKeys(Database database, List<Bytes> request) throws RefusedException {
        Bytes pattern = ScanOptions.pattern(request.get(1));
        Listing listing = new Listing(database, pattern, _ -> true, Long.MAX_VALUE);
        return new Plan.Exclusive(
                () -> listing.attempt(shards.listed().groups()),
                Limits.SMALL_ANSWER_BYTES_MAX,
                true);
    }

    Plan planRandom(Database database) {
        return new Plan.Exclusive(() -> random(database), Limits.KEY_BYTES_MAX, true);
    }

    /// @param database null for all
    Plan planFlush(@Nullable Database database, List<Bytes> request) throws RefusedException {
        String mode = request.size() == 2 ? CommandSpec.lower(request.get(1)) : "sync";
        if (request.size() > 2 || !(mode.equals("sync") || mode.equals("async"))) {
            throw RefusedException.syntax();
        }
        if (role == ListenerRole.REPLICA) {
            throw RefusedException.because("READONLY You can't write against a read only replica.");
        }
        RemainingShards remaining = new RemainingShards();
        AtomicBoolean hadEffect = new AtomicBoolean();
        return new Plan.Exclusive(() -> clear(database, remaining, hadEffect), ANSWER_BYTES, false);
    }

    Plan scan(Database database, List<Bytes> request) throws RefusedException {
        ScanCursor cursor = ScanCursor.parse(request.get(1));
        ScanOptions options = ScanOptions.parse(request.subList(2, request.size()), false);
        return new Plan.Exclusive(
                () ->
                        new ScanStep(
                                        shards.listed(),
                                        cursor,
                                        options,
                                        database,
                                        scanWidth,
                                        this::ask)
                                .start(),
                2 * ScanStep.KEY_BYTES_MAX,
                true);
    }

    /// `CLUSTER COUNTKEYSINSLOT slot` and `CLUSTER GETKEYSINSLOT slot count`.
    Plan slotPlan(List<Bytes> request) throws RefusedException {
        String subcommand = CommandSpec.lower(request.get(1));
        boolean counts = subcommand.equals("countkeysinslot");
        if (request.size() != (counts ? 3 : 4)) {
            throw RefusedException.arity("cluster|" + subcommand);
        }
        long number = Decimal.parse(request.get(2)).orElse(-1);
        long max = counts ? 0 : Decimal.parse(request.get(3)).orElse(-1);
        if (number < 0 || number >= KeySlot.COUNT || max < 0) {
            throw RefusedException.because(
                    max < 0 ? "ERR Invalid number of keys" : "ERR Invalid slot");
        }
        int slot = (int) number;
        int vshard = slot / KeySlot.PER_VSHARD;
        Predicate<Bytes> inSlot = key -> KeySlot.of(key.toByteArray()) == slot;
        return counts
                ? new Plan.Exclusive(() -> count(vshard, inSlot), ANSWER_BYTES, true)
                : new Plan.Exclusive(
                        () ->
                                new Listing(Database.FIRST, Bytes.EMPTY, inSlot, max)
                                        .attempt(shards.counted().groups(vshard, vshard + 1)),
                        Limits.SMALL_ANSWER_BYTES_MAX,
                        true);
    }

    private CompletableFuture<Reply> count(int vshard, Predicate<Bytes> filter) {
        long[] count = {0};
        List<CompletableFuture<Reply>> walks = new ArrayList<>();
        for (VShardSet group : shards.counted().groups(vshard, vshard + 1)) {
            walks.add(
                    PageWalk.start(
                            group,
                            (rest, from) ->
                                    ask(rest, page(Database.FIRST, rest, from, Bytes.EMPTY)),
                            page -> {
                                count[0] += page.keys().stream().filter(filter).count();
                                return null;
                            }));
        }
        return joined(walks, Reply.OK, (sum, _) -> sum)
                .thenApply(end -> end instanceof Reply.AnyError ? end : new Reply.Int(count[0]));
    }

    /// Collects keys from one group after the other, over several attempts.
    private final class Listing {
        private final Database database;
        private final Bytes pattern;
        private final Predicate<Bytes> filter;
        private final long max;
        private final RemainingShards remaining = new RemainingShards();

        /// A set, because an attempt may visit a vShard again.
        private final Set<Reply> found = new LinkedHashSet<>();

        private long bytes;

        Listing(Database database, Bytes pattern, Predicate<Bytes> filter, long max) {
            this.database = database;
            this.pattern = pattern;
            this.filter = filter;
            this.max = max;
        }

        CompletableFuture<Reply> attempt(List<VShardSet> groups) {
            CompletableFuture<Reply> wanted = new CompletableFuture<>();
            CompletableFuture<Reply> all = CompletableFuture.completedFuture(Reply.OK);
            for (VShardSet part : remaining.next(groups)) {
                all = all.thenCompose(before -> walk(part, before, wanted));
            }
            return GivingUp.on(
                    wanted,
                    all.thenApply(end ->
                            end instanceof Reply.AnyError
                                    ? end
                                    : new Reply.Sequence(List.copyOf(found))));
        }

        /// @param wanted cancelled when the client has gone
        private CompletableFuture<Reply> walk(
                VShardSet part, Reply before, CompletableFuture<Reply> wanted) {
            boolean hasFailed =
                    before instanceof Reply.AnyError
                            && !Reply.Unserved.Cause.PAUSED.explains(before);
            if (hasFailed || found.size() >= max || wanted.isDone()) {
                return CompletableFuture.completedFuture(before);
            }
            return PageWalk.start(
                            part,
                            (rest, from) -> ask(rest, page(database, rest, from, pattern)),
                            page -> wanted.isDone() ? Reply.OK : add(page))
                    .thenApply(end ->
                            remaining.ended(part, end) instanceof Reply.AnyError ? end : before);
        }

        private @Nullable Reply add(KeyPage page) {
            for (Bytes key : page.keys()) {
                Reply one = new Reply.Bulk(Database.named(key));
                if (filter.test(key) && found.size() < max && found.add(one)) {
                    bytes += Reply.sizeBytes(one);
                }
            }
            if (bytes > Limits.SMALL_ANSWER_BYTES_MAX) {
                return TOO_LARGE;
            }
            return found.size() < max ? null : Reply.OK;
        }
    }

    private static KvQuery page(Database database, VShardSet vshards, Bytes from, Bytes pattern) {
        return new KvQuery.Page(vshards, from, 0, PAGE_ROWS, pattern, Bytes.EMPTY, database);
    }

    /// Removes the keys that exist now; keys written meanwhile may stay. The future never fails.
    private CompletableFuture<Reply> clear(
            @Nullable Database database, RemainingShards remaining, AtomicBoolean hadEffect) {
        PageWalk.Source removal =
                (rest, from) ->
                        unmoved(
                                        route.write(
                                                slotOf(rest),
                                                new KvWrite.Clear(rest, from, PAGE_ROWS, database)))
                                .thenApply(reply -> {
                                    hadEffect.compareAndSet(false, !ShardRoute.isTemporary(reply));
                                    return reply;
                                });
        List<CompletableFuture<Reply>> walks = new ArrayList<>();
        for (VShardSet part : remaining.next(shards.listed().groups())) {
            walks.add(
                    PageWalk.start(part, removal, _ -> null)
                            .thenApply(end -> remaining.ended(part, end)));
        }
        // this node may go on with the rest, but the client must not conclude that nothing happened
        // (rule R21)
        return joined(walks, Reply.OK, (sum, _) -> sum)
                .thenApply(end ->
                        hadEffect.get()
                                        && end instanceof Reply.Unserved refusal
                                        && refusal.isTemporary()
                                ? new Reply.Unserved(
                                        refusal.cause(),
                                        "UNKNOWN only some keys were removed: " + refusal.text())
                                : end);
    }

    private interface Sum {
        Reply plus(Reply sum, Reply next);
    }

    /// Adds replies. The first error is the result, unless a later one rules out a retry.
    private static CompletableFuture<Reply> joined(
            List<CompletableFuture<Reply>> replies, Reply start, Sum sum) {
        CompletableFuture<Reply> result = CompletableFuture.completedFuture(start);
        for (CompletableFuture<Reply> reply : replies) {
            result =
                    result.thenCombine(
                            reply,
                            (left, right) ->
                                    left instanceof Reply.AnyError
                                                    && !Reply.Unserved.Cause.UNKNOWN.explains(right)
                                            ? left
                                            : right instanceof Reply.AnyError
                                                    ? right
                                                    : sum.plus(left, right));
        }
        return result;
    }

    /// Chooses a group by its number of keys, then a key of the group.
    private CompletableFuture<Reply> random(Database database) {
        List<VShardSet> groups = shards.counted().groups();
        List<CompletableFuture<Reply>> sizes =
                groups.stream().map(group -> size(group, false)).toList();
        return sumOf(sizes)
                .thenApply(sum -> keysIn(database, sum))
                .thenCompose(total -> {
                    if (!(total instanceof Reply.Int(long keys)) || keys == 0) {
                        return CompletableFuture.completedFuture(
                                total instanceof Reply.AnyError ? total : Reply.NIL);
                    }
                    ThreadLocalRandom random = ThreadLocalRandom.current();
                    long left = random.nextLong(keys);
                    int chosen = 0;
                    while (keysIn(database, sizes.get(chosen).join()) instanceof Reply.Int(long own)
                            && left >= own) {
                        left -= own;
                        chosen++;
                    }
                    VShardSet group = groups.get(chosen);
                    return ask(group, new KvQuery.Random(group, random.nextLong(), database));
                });
    }

    private CompletableFuture<Reply> ask(VShardSet vshards, KvQuery query) {
        return unmoved(route.read(slotOf(vshards), query, role == ListenerRole.REPLICA));
    }

    private static int slotOf(VShardSet vshards) {
        return vshards.next(0) * KeySlot.PER_VSHARD;
    }

    /// Replaces `MOVED`: the group has a new leader since, but the other groups have not.
    private static CompletableFuture<Reply> unmoved(CompletableFuture<Reply> asked) {
        return GivingUp.on(
                asked,
                asked.thenApply(reply ->
                        Reply.Unserved.Cause.REDIRECTED.explains(reply) ? ShardRoute.DOWN : reply));
    }
}
