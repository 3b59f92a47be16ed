package dev.quorate.internal.remote;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.node.call.ResultLimits;
import dev.quorate.internal.session.ResultBudget;
import dev.quorate.internal.session.SessionKey;
import dev.quorate.internal.session.SessionTable;
import dev.quorate.metadata.MetadataView;
import dev.quorate.types.GroupId;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Counts the results that the groups keep for the clients of this node, and refuses the writes of
/// a client that has more than is left for all others (rule C12). Thread-safe.
///
/// A result is kept by every replica, so the clients of one node may use only its part of the
/// budget. A quarter of the budget stays for the nodes' own writes, and for clients that have
/// little.
final class ResultShares {
    /// A client with less is never refused.
    private static final long BYTES_MIN = 64 << 10;

    /// What a client's results are taken to be before the first one.
    private static final int FIRST_RESULT_BYTES = 16 << 10;

    private static final long SWEEP_MICROS = 1_000_000;
    private static final Comparator<SessionKey> BY_SERIES =
            (one, other) -> {
                int order = Long.compare(one.clientHigh(), other.clientHigh());
                order = order != 0 ? order : Long.compare(one.clientLow(), other.clientLow());
                return order != 0 ? order : Long.compare(one.sequence(), other.sequence());
            };

    private final ResultLimits limits;
    private final Supplier<MetadataView> view;
    private final LongSupplier logMicros;
    private final Map<String, Account> accounts = new HashMap<>();
    private final Usage all = new Usage();
    private long sweptMicros;

    private record Kept(SessionKey key, @Nullable GroupId group, long bytes) {}

    /// What is counted against each limit of [ResultBudget].
    private static final class Usage {
        final Map<GroupId, Integer> byGroup = new HashMap<>();
        long sessionBytes;
        long requestIdBytes;

        void add(Kept kept, int sign) {
            if (kept.key.hasRequestId()) {
                requestIdBytes += sign * kept.bytes;
                return;
            }
            sessionBytes += sign * kept.bytes;
            if (kept.group != null) {
                byGroup.merge(kept.group, sign, (old, more) -> old + more == 0 ? null : old + more);
            }
        }

        long bytesLike(Kept kept) {
            return kept.key.hasRequestId() ? requestIdBytes : sessionBytes;
        }

        int countLike(Kept kept) {
            return kept.key.hasRequestId() || kept.group == null
                    ? 0
                    : byGroup.getOrDefault(kept.group, 0);
        }
    }

    private static final class Account {
        final NavigableMap<SessionKey, Kept> kept = new TreeMap<>(BY_SERIES);
        final Usage usage = new Usage();
        long lastBytes = SessionTable.ROW_BYTES + FIRST_RESULT_BYTES;
    }

    /// One admitted attempt.
    interface Ticket {
        /// The write has this result.
        void applied(int resultBytes);

        /// The attempt has certainly left no result.
        void rejected();
    }

    ResultShares(ResultLimits limits, Supplier<MetadataView> view, LongSupplier logMicros) {
        this.limits = limits;
        this.view = view;
        this.logMicros = logMicros;
    }

    /// Counts a write, with the size of its client's last result until its own is known.
    ///
    /// @throws RemoteError if the client has its share
    synchronized Ticket admit(String sender, SessionKey key) {
        sweep();
        Account account = accounts.computeIfAbsent(sender, _ -> new Account());
        Kept next = new Kept(key, groupOf(key), account.lastBytes);
        boolean isNew = !account.kept.containsKey(key);
        if (isNew) {
            requireRoom(account, next);
            replace(account, key, next);
        }
        return new Ticket() {
            @Override
            public void applied(int resultBytes) {
                settle(account, key, SessionTable.ROW_BYTES + (long) resultBytes);
            }

            @Override
            public void rejected() {
                if (isNew) {
                    free(sender, List.of(key));
                }
            }
        };
    }

    private @Nullable GroupId groupOf(SessionKey key) {
        return view.get().routing().groupOf(new VShardId(key.vShard()));
    }

    private void requireRoom(Account account, Kept next) {
        SessionKey later = account.kept.higherKey(next.key);
        // the client cannot acknowledge the later writes of a series before this one
        boolean fillsGap =
                later != null
                        && later.clientHigh() == next.key.clientHigh()
                        && later.clientLow() == next.key.clientLow();
        MetadataView now = view.get();
        int replicas =
                Integer.parseInt(
                        now.settings().getOrDefault(ClusterSettings.REPLICATION_FACTOR, "3"));
        int nodes = Math.max(1, now.topology().nodes().size());
        double part = 0.75 * (fillsGap ? 1.5 : 1);
        long budget =
                next.key.hasRequestId()
                        ? limits.bytes()
                        : limits.bytes() / ResultBudget.SESSION_SHARE;
        int share = next.group == null ? 1 : now.routing().shareOf(next.group);
        long ownBytes = account.usage.bytesLike(next);
        int ownCount = account.usage.countLike(next);
        boolean hasBytes =
                ownBytes < BYTES_MIN
                        || ownBytes + all.bytesLike(next)
                                < part * budget / Math.min(replicas, nodes);
        boolean hasCount =
                ownCount < BYTES_MIN / SessionTable.ROW_BYTES
                        || ownCount + all.countLike(next)
                                < part * limits.perGroup() * share / nodes;
        if (!hasBytes || !hasCount) {
            throw new RemoteError(
                    RemoteError.Code.TRYAGAIN,
                    "the nodes keep %d KiB of results for this client, which is its share: retry later, use a newer client or a shorter deadline, or raise limits.%s"
                            .formatted(
                                    ownBytes >> 10,
                                    hasBytes ? "remembered" : "remembered-bytes and the heap"));
        }
    }

    private synchronized void settle(Account account, SessionKey key, long bytes) {
        account.lastBytes = bytes;
        Kept known = account.kept.get(key);
        if (known != null) {
            replace(account, key, new Kept(known.key, known.group, bytes));
        }
    }

    private void replace(Account account, SessionKey key, @Nullable Kept next) {
        Kept old = next == null ? account.kept.remove(key) : account.kept.put(key, next);
        for (Usage usage : List.of(account.usage, all)) {
            if (old != null) {
                usage.add(old, -1);
            }
            if (next != null) {
                usage.add(next, 1);
            }
        }
    }

    /// The counted writes of a series up to one, by the groups that have their results now.
    synchronized Collection<List<SessionKey>> upTo(WriteId last) {
        Account account = accounts.get(last.sender());
        Map<Optional<GroupId>, List<SessionKey>> byGroup = new LinkedHashMap<>();
        if (account != null) {
            VShardId any = new VShardId(0);
            SessionKey first = SessionKey.inSeries(any, last.high(), last.low(), 1, 0);
            for (SessionKey key :
                    account.kept.subMap(first, true, last.sessionKey(any), true).keySet()) {
                byGroup.computeIfAbsent(Optional.ofNullable(groupOf(key)), _ -> new ArrayList<>())
                        .add(key);
            }
        }
        return byGroup.values();
    }

    /// These results are not kept any more.
    synchronized void free(String sender, List<SessionKey> keys) {
        Account account = accounts.get(sender);
        if (account != null) {
            keys.forEach(key -> replace(account, key, null));
        }
    }

    private void sweep() {
        long nowMicros = logMicros.getAsLong();
        if (Math.abs(nowMicros - sweptMicros) < SWEEP_MICROS) {
            return;
        }
        sweptMicros = nowMicros;
        accounts.values().removeIf(account -> account.kept.isEmpty());
        for (Account account : accounts.values()) {
            account.kept.keySet().stream()
                    .filter(key -> key.notAfterMicros() < nowMicros)
                    .toList()
                    .forEach(key -> replace(account, key, null));
        }
    }
}
