package dev.quorate.app.redisdata;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.kv.rdb.RdbException;
import dev.quorate.internal.kv.rdb.RdbKey;
import dev.quorate.internal.kv.rdb.RdbPayload;
import dev.quorate.internal.kv.rdb.RdbValue;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.types.Bytes;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/// Follows Redis until the cut-over: copies each key that has changed again, as a whole, and reads
/// it back. Commands are not replayed, because one with an unknown outcome could not be repeated.
final class ChangeCopier {
    private static final Duration IDLE_PAUSE = Duration.ofMillis(50);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

    /// How long Redis is watched for further writes at the cut-over.
    private static final Duration QUIET_TIME = Duration.ofSeconds(1);

    private final RetryingClient redis;
    private final SourceChanges feed;
    private final ImportTarget target;
    private final Findings unfit;
    private final Findings different;
    private final NameBatches batches = new NameBatches();
    private final boolean hasExpiryTimes;
    private long copiedCount;
    private long copiedOffset;

    ChangeCopier(
            RetryingClient redis,
            SourceChanges feed,
            ImportTarget target,
            Findings unfit,
            Findings different) {
        this.redis = redis;
        this.feed = feed;
        this.target = target;
        this.unfit = unfit;
        this.different = different;
        this.hasExpiryTimes = redis.ask("pexpiretime", "") instanceof Reply.Int; // since 7.0
    }

    /// Checks that the user may do what following needs.
    static void requireRights(RetryingClient redis) {
        sourceOffset(redis);
        redis.call(0, "command", "info", "set");
        if (redis.ask("dump", "") instanceof Reply.AnyError error
                && !Replies.code(error).equals("MOVED")) {
            throw new CommandFailure(
                    "%s refuses DUMP, which --follow needs (%s)."
                            .formatted(redis.endpoint(), error.text()));
        }
    }

    private static long sourceOffset(RetryingClient redis) {
        String offset =
                Replies.info(redis.call(0, "info", "replication")).get("master_repl_offset");
        if (offset == null) {
            throw new CommandFailure(redis.endpoint() + " reports no replication offset.");
        }
        return Long.parseLong(offset);
    }

    /// Copies changes until the cut-over, and then those that were made before it.
    void follow(BooleanSupplier isCutOver, PrintWriter out) {
        long reportedNanos = System.nanoTime();
        long reportedCount = -1;
        while (!isCutOver.getAsBoolean()) {
            long startNanos = System.nanoTime();
            copyChanges();
            long nowNanos = System.nanoTime();
            if (copiedCount != reportedCount
                    && nowNanos - reportedNanos >= REPORT_INTERVAL.toNanos()) {
                out.printf(
                        "Following: %,d changed keys copied, %.1f s behind, %,d problems.%n",
                        copiedCount,
                        (nowNanos - startNanos) / 1e9,
                        unfit.count() + different.count());
                out.flush();
                reportedNanos = nowNanos;
                reportedCount = copiedCount;
            }
        }
        long cutOffset = catchUp();
        LockSupport.parkNanos(QUIET_TIME.toNanos());
        catchUp();
        if (feed.lastWriteOffset() > cutOffset) {
            different.add("Redis still gets writes: those from now on are not copied");
        }
        out.printf("Cut over, after %,d changed keys were copied and compared.%n", copiedCount);
    }

    private long catchUp() {
        long offset = sourceOffset(redis);
        do {
            copyChanges();
        } while (copiedOffset < offset);
        return offset;
    }

    private void copyChanges() {
        SourceChanges.Changes changes = feed.take();
        if (changes.hasFunctions) {
            unfit.add("functions were changed in Redis");
        }
        for (int database : changes.databases) {
            changes.keys.computeIfAbsent(database, _ -> new HashSet<>()).addAll(allNames(database));
        }
        changes.keys.forEach(
                (database, names) -> batches.forEach(names, batch -> copy(database, batch)));
        copiedOffset = changes.offset;
        feed.copied(copiedOffset);
        if (changes.isEmpty()) {
            LockSupport.parkNanos(IDLE_PAUSE.toNanos());
        }
    }

    /// The keys of a database that was emptied or swapped, on both sides.
    private Set<Bytes> allNames(int database) {
        Set<Bytes> names = new LinkedHashSet<>();
        if (target.databases().contains(database)) {
            if (target.mayHaveKeys()) {
                throw new CommandFailure(
                        ("Database %d of %s was emptied or swapped. With --replace the import"
                             + " cannot follow that: it would delete keys that are not from this"
                             + " Redis.")
                                .formatted(database, redis.endpoint()));
            }
            names.addAll(KeyReader.names(target.client(), database));
        }
        if (redis.has(database)) {
            names.addAll(KeyReader.names(redis, database));
        }
        return names;
    }

    private List<RdbKey> copy(int database, List<Bytes> names) {
        List<RdbKey> found = fetch(database, names);
        List<RdbKey> fitting = new ArrayList<>();
        Set<Bytes> gone = new HashSet<>(names);
        for (RdbKey key : found) {
            KeyProblem problem = KeyFit.problem(key);
            if (problem == null) {
                fitting.add(key);
                gone.remove(key.name());
            } else {
                unfit.add(problem);
            }
        }
        if (database < KeyFit.DATABASES) {
            target.prepare(database);
            gone.removeIf(name -> KeyFit.nameProblem(database, name) != null);
            target.delete(database, List.copyOf(gone));
            var _ = target.write(fitting); // refused keys are missing in the comparison
            target.verify(fitting).forEach(different::add);
            copiedCount += names.size();
        }
        return found;
    }

    /// A key that changes between the two reads is reported by the feed again.
    private List<RdbKey> fetch(int database, List<Bytes> names) {
        List<Reply> dumps = KeyReader.each(redis, database, "dump", names);
        long nowMillis = System.currentTimeMillis();
        List<Reply> expiries =
                KeyReader.each(redis, database, hasExpiryTimes ? "pexpiretime" : "pttl", names);
        List<RdbKey> keys = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            long expiry = Replies.number(expiries.get(i));
            if (dumps.get(i) instanceof Reply.Nil || expiry < RdbKey.NEVER) {
                continue;
            }
            long expiryMillis =
                    hasExpiryTimes || expiry == RdbKey.NEVER ? expiry : nowMillis + expiry;
            keys.add(new RdbKey(database, names.get(i), expiryMillis, decode(dumps.get(i))));
        }
        return keys;
    }

    private static RdbValue decode(Reply dump) {
        try {
            return RdbPayload.decode(Replies.bytes(dump), Long.MAX_VALUE);
        } catch (RdbException e) {
            return RdbValue.Unsupported.of(e);
        }
    }
}
