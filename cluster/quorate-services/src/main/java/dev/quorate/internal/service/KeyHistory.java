package dev.quorate.internal.service;

import dev.quorate.api.NotYet;
import dev.quorate.api.ShardedStateMachine.Move;
import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.VShardId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The latest changes of a group's keys, for watches that follow a key. The changes of a vShard
/// move with it, so its owner can continue from a position in the log of an earlier owner.
///
/// Used by the thread that owns the state machine.
public final class KeyHistory {
    /// One dropped change is remembered for this many bytes of kept ones.
    private static final int BYTES_PER_DROPPED = 32;

    /// Memory for the changes of arrived vShards, as a multiple of that for the group's own.
    private static final int ARRIVED_FACTOR = 4;

    private static final int HIDDEN_MAX = 1_024;

    /// By key, the changes that are forgotten, but not yet removed.
    private final Map<Bytes, Predicate<Change>> hidden = new HashMap<>();

    private final int bytesMax;
    private final ChangeHistory recent;
    private final DroppedChanges dropped;
    private final WatchedKeys watched;

    // in the order of arrival
    private final LinkedHashMap<VShardId, ShardArrival> arrivals = new LinkedHashMap<>();

    // the entry with which a vShard was last removed
    private final TreeMap<VShardId, Long> departures = new TreeMap<>();
    private @Nullable Change ofAnyKey;
    private int share = 1;

    /// Creates an empty history.
    ///
    /// @param begins it is complete after this index: the last one applied so far
    /// @param bytesMax size of the group's own kept changes
    public KeyHistory(long begins, int bytesMax) {
        this(begins, bytesMax, new DroppedChanges(begins, bytesMax / BYTES_PER_DROPPED));
    }

    private KeyHistory(long begins, int bytesMax, DroppedChanges dropped) {
        this.bytesMax = bytesMax;
        this.dropped = dropped;
        WatchedKeys keys = new WatchedKeys(bytesMax);
        watched = keys;
        recent =
                new ChangeHistory(
                        begins,
                        bytesMax,
                        gone -> {
                            dropped.add(DroppedChanges.fingerprint(gone.key()), gone.index());
                            keys.offer(gone);
                        });
    }

    /// The group has the keys of so many, and keeps that multiple of changes (rule G11). What moves
    /// with one vShard stays within the usual size.
    public void share(int groups) {
        if (groups != share) {
            share = groups;
            recent.limit(bytesMax * groups);
            dropped.limit(bytesMax / BYTES_PER_DROPPED * groups);
            watched.share(bytesMax, groups);
        }
    }

    /// The changes in this group's own log; new ones are added there.
    public ChangeHistory recent() {
        return recent;
    }

    /// Adds the notice that any key may have changed. Every watch gets it, before the other changes
    /// of its entry; a later notice replaces it.
    void addForAnyKey(Change notice) {
        ofAnyKey = notice;
    }

    /// Removes some changes of a key, as if they had never happened. That takes a pass over all
    /// changes, so it waits for further keys until someone could see them.
    public void forget(Bytes key, Predicate<Change> isForgotten) {
        hidden.merge(key, isForgotten, Predicate::or);
        if (hidden.size() >= HIDDEN_MAX) {
            removeHidden();
        }
    }

    /// Removes the changes that are forgotten by their key.
    public void removeHidden() {
        if (!hidden.isEmpty()) {
            forget(change -> hidden.getOrDefault(change.key(), _ -> false).test(change));
            hidden.clear();
        }
    }

    /// Removes some changes, as if they had never happened.
    public void forget(Predicate<Change> isForgotten) {
        recent.forget(isForgotten);
        watched.forget(isForgotten);
        arrivals.values()
                .forEach(arrival -> arrival.earlier().forEach(epoch -> epoch.forget(isForgotten)));
    }

    // ---- watches --------------------------------------------------------------------------------

    /// The next changes of a key that the group owns.
    ///
    /// @param applied the last index that the state machine has applied
    /// @throws NotYet if there are none, and the request waits
    public WatchReply next(Bytes key, WatchRequest request, long applied) {
        return next(key, request, applied, /* withNotice= */ false);
    }

    /// @param withNotice whether to report that of [#addForAnyKey]
    WatchReply next(Bytes key, WatchRequest request, long applied, boolean withNotice) {
        if (hidden.containsKey(key)) {
            removeHidden();
        }
        long fingerprint = DroppedChanges.fingerprint(key);
        VShardId vshard = new VShardId(DroppedChanges.vshardOf(fingerprint));
        ShardArrival arrival = arrivals.get(vshard);
        if (arrival == null || arrival.epoch() < request.ownerEpoch()) {
            boolean hasMoved =
                    request.epoch() != request.ownerEpoch()
                            || request.index() < departures.getOrDefault(vshard, 0L);
            return hasMoved
                    ? compacted(request.ownerEpoch(), applied)
                    : own(key, request, applied, withNotice);
        }
        int first = arrival.locate(request.epoch(), request.index());
        if (first < 0) {
            return compacted(arrival.epoch(), applied);
        }
        long index = request.index();
        for (EpochChanges earlier : arrival.earlier().subList(first, arrival.earlier().size())) {
            long after = Math.max(index, earlier.firstIndex());
            if (after < earlier.completeAfter(fingerprint)) {
                return compacted(arrival.epoch(), applied);
            }
            ChangeReport.Changes found =
                    report(
                            earlier.kept(after, key),
                            withNotice ? earlier.ofAnyKey() : null,
                            after,
                            after);
            if (!found.changes().isEmpty()) {
                return new WatchReply(earlier.epoch(), found);
            }
            index = 0;
        }
        long epoch = arrival.epoch();
        boolean waits = request.waits() && request.epoch() == epoch;
        return own(
                key,
                new WatchRequest(epoch, Math.max(index, arrival.firstIndex()), epoch, waits),
                applied,
                withNotice);
    }

    /// Like [#next], for a position in this group's log.
    private WatchReply own(Bytes key, WatchRequest request, long applied, boolean withNotice) {
        long after = request.index();
        long complete = watched.watch(key, recent.begins());
        if (after < complete) {
            complete = watched.watch(key, dropped.lastOf(DroppedChanges.fingerprint(key)));
        }
        if (after < complete) {
            return compacted(request.epoch(), complete);
        }
        List<Change> found = new ArrayList<>(watched.kept(after, key));
        found.addAll(recent.kept(after, key));
        return reply(found, request, applied, withNotice);
    }

    /// Like [#next], for all keys and a position in this group's log.
    WatchReply nextOfGroup(WatchRequest request, long applied, boolean withNotice) {
        removeHidden();
        return request.index() < recent.begins()
                ? compacted(request.epoch(), recent.begins())
                : reply(recent.kept(request.index()), request, applied, withNotice);
    }

    private WatchReply reply(
            List<Change> found, WatchRequest request, long applied, boolean withNotice) {
        ChangeReport.Changes report =
                report(found, withNotice ? ofAnyKey : null, request.index(), applied);
        // an old position is renewed, because other replicas could not continue from it for long
        if (report.changes().isEmpty() && request.waits() && request.index() >= recent.begins()) {
            throw new NotYet();
        }
        return new WatchReply(request.epoch(), report);
    }

    private static WatchReply compacted(long epoch, long index) {
        return new WatchReply(epoch, new ChangeReport.Compacted(index));
    }

    /// The first of these changes, in whole entries.
    ///
    /// @param end `found` has all changes after `after` up to this index, at least
    private static ChangeReport.Changes report(
            List<Change> found, @Nullable Change notice, long after, long end) {
        List<Change> all = found;
        if (notice != null && notice.index() > after) {
            all = new ArrayList<>(found);
            all.add(
                    (int) found.stream().filter(change -> change.index() < notice.index()).count(),
                    notice);
        }
        long bytes = 0;
        long upTo = after;
        for (int i = 0; i < all.size(); i++) {
            if (bytes > ChangeHistory.REPORT_BYTES && all.get(i).index() > upTo) {
                return new ChangeReport.Changes(all.subList(0, i), upTo);
            }
            bytes += all.get(i).bytes();
            upTo = all.get(i).index();
        }
        return new ChangeReport.Changes(all, Math.max(upTo, end));
    }

    // ---- moves ----------------------------------------------------------------------------------

    /// Starts to send the changes of a vShard to its next owner.
    public Export export(VShardId vshard, Move move) {
        return new Export(vshard, move);
    }

    /// The changes of a moving vShard, in parts for [#receive].
    public final class Export {
        private final VShardId vshard;
        private final Move move;
        private boolean isFirst = true;
        private long sent;

        private Export(VShardId vshard, Move move) {
            this.vshard = vshard;
            this.move = move;
        }

        /// What the next piece of the vShard's data must carry; may be empty.
        ///
        /// @param isLast whether a hand-over may follow that piece
        public Bytes next(boolean isLast) {
            if (!isFirst && !isLast) {
                return Bytes.EMPTY;
            }
            removeHidden();
            List<EpochChanges> epochs = new ArrayList<>();
            ShardArrival arrival = arrivals.get(vshard);
            long firstIndex = 0;
            if (arrival != null && arrival.epoch() == move.sourceEpoch()) {
                firstIndex = arrival.firstIndex();
                if (isFirst) {
                    arrival.earlier().stream()
                            .skip(arrival.earlier().size() < ShardArrival.EPOCHS_MAX ? 0 : 1)
                            .forEach(epochs::add);
                }
            }
            EpochChanges present = unsent(firstIndex);
            if (!isFirst && present.lastIndex() <= sent) {
                return Bytes.EMPTY;
            }
            epochs.add(present);
            BytesWriter out = new BytesWriter().i32(vshard.value()).u8(isFirst ? 1 : 0);
            new ShardArrival(move.targetEpoch(), move.target(), 0, epochs).write(out);
            isFirst = false;
            sent = present.lastIndex();
            return out.finish();
        }

        private EpochChanges unsent(long firstIndex) {
            int droppedMax = bytesMax / BYTES_PER_DROPPED;
            // a replica that has lost the earlier parts must see that they are missing
            long floor = Math.max(sent, dropped.floor(vshard.value(), droppedMax));
            List<Change> own =
                    recent.kept(Math.max(floor, firstIndex)).stream()
                            .filter(change ->
                                    KeySlot.vshardOf(change.key().toByteArray()).equals(vshard))
                            .toList();
            int surplus = surplusOf(own);
            if (surplus > droppedMax) {
                floor = own.get(surplus - droppedMax - 1).index();
            }
            EpochChanges present =
                    new EpochChanges(
                            move.sourceEpoch(), move.source(), firstIndex, floor, ofAnyKey);
            dropped.copyTo(present, vshard, Math.max(floor, firstIndex));
            for (int i = 0; i < own.size(); i++) {
                Change change = own.get(i);
                if (i >= surplus) {
                    present.add(change);
                } else if (change.index() > floor) {
                    present.addDropped(DroppedChanges.fingerprint(change.key()), change.index());
                }
            }
            return present;
        }

        /// How many of the oldest changes, in whole entries, a history of the usual size would not
        /// have.
        private int surplusOf(List<Change> changes) {
            long bytes = changes.stream().mapToLong(Change::bytes).sum();
            int count = 0;
            while (bytes > bytesMax && changes.get(count).index() < changes.getLast().index()) {
                long index = changes.get(count).index();
                while (changes.get(count).index() == index) {
                    bytes -= changes.get(count++).bytes();
                }
            }
            return count;
        }
    }

    /// Stores a part of an [Export]. Parts may be applied again, in their order.
    ///
    /// @param index the entry that carries it
    /// @return the vShard if it begins to arrive with this part; otherwise null
    public @Nullable VShardId receive(Bytes part, long index) {
        BytesReader in = new BytesReader(part);
        VShardId vshard = new VShardId(in.i32());
        boolean isFirst = in.below(2) == 1;
        ShardArrival received = ShardArrival.read(index, in);
        in.end();
        ShardArrival known = arrivals.get(vshard);
        if (isFirst || known == null) {
            arrivals.putLast(vshard, received);
        } else {
            known.earlier().getLast().append(received.earlier().getLast());
        }
        if (received.bytes() > 0) {
            shrink(EpochChanges::dropContents);
            shrink(EpochChanges::dropAll);
        }
        return isFirst ? vshard : null;
    }

    /// Reduces the oldest arrivals until all of them fit their limit.
    private void shrink(Consumer<EpochChanges> reduce) {
        long excess =
                arrivals.values().stream().mapToLong(ShardArrival::bytes).sum()
                        - (long) ARRIVED_FACTOR * bytesMax * share;
        for (ShardArrival arrival : arrivals.values()) {
            for (EpochChanges epoch : arrival.earlier()) {
                if (excess <= 0) {
                    return;
                }
                excess -= epoch.bytes();
                reduce.accept(epoch);
                excess += epoch.bytes();
            }
        }
    }

    /// The entry with this index removes a vShard from the group.
    public void removed(VShardId vshard, long index) {
        arrivals.remove(vshard);
        departures.put(vshard, index);
        dropped.raiseFloor(vshard.value(), index);
    }

    // ---- saved states ---------------------------------------------------------------------------

    /// Whether a watch has asked this replica.
    public boolean isWatched() {
        return !watched.isEmpty();
    }

    /// Appends everything that a watch needs to continue after a restart.
    public void write(BytesWriter out) {
        removeHidden();
        writeRest(out.i32(share).i64(recent.begins()));
        ChangeReport.write(recent.kept(0), out);
    }

    /// Reads what [#write] has appended.
    public static KeyHistory read(BytesReader in, int bytesMax) {
        int groups = in.i32();
        long begins = in.i64();
        KeyHistory history = readRest(in, begins, bytesMax, groups);
        history.share(groups);
        ChangeReport.read(in).forEach(history.recent::add);
        return history;
    }

    /// Appends everything except [#recent].
    void writeRest(BytesWriter out) {
        dropped.write(out);
        ChangeReport.writeOptional(ofAnyKey, out);
        out.i32(arrivals.size());
        arrivals.forEach((vshard, arrival) ->
                arrival.write(out.i32(vshard.value()).i64(arrival.firstIndex())));
        out.i32(departures.size());
        departures.forEach((vshard, index) -> out.i32(vshard.value()).i64(index));
    }

    /// Reads what [#writeRest] has appended; the caller adds the recent changes after `begins`.
    static KeyHistory readRest(BytesReader in, long begins, int bytesMax) {
        return readRest(in, begins, bytesMax, 1);
    }

    private static KeyHistory readRest(BytesReader in, long begins, int bytesMax, int groups) {
        KeyHistory history =
                new KeyHistory(
                        begins,
                        bytesMax,
                        DroppedChanges.read(in, bytesMax / BYTES_PER_DROPPED * groups));
        history.ofAnyKey = ChangeReport.readOptional(in);
        for (int left = in.count(4 + 8); left > 0; left--) {
            history.arrivals.put(new VShardId(in.i32()), ShardArrival.read(in.i64(), in));
        }
        for (int left = in.count(4 + 8); left > 0; left--) {
            history.departures.put(new VShardId(in.i32()), in.i64());
        }
        return history;
    }
}
