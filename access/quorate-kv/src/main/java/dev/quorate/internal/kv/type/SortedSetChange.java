package dev.quorate.internal.kv.type;

import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.IndexUpdate;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import org.jspecify.annotations.Nullable;

/// Changes members of one sorted set, which is saved at the end.
final class SortedSetChange {
    private final Keyspace keys;
    private final Elements elements;
    private final Bytes key;
    private final long now;
    private @Nullable Cell set;
    private @Nullable IndexUpdate index;
    private long added;
    private long changed;
    private long removed;

    /// Conditions of `ZADD` on the present score.
    record Conditions(boolean absent, boolean present, boolean greater, boolean less) {
        static final Conditions NONE = new Conditions(false, false, false, false);

        boolean hold(@Nullable Double old, double score) {
            if (old == null) {
                return !present;
            }
            return !absent && !(greater && score <= old) && !(less && score >= old);
        }
    }

    /// Begins with the present value of a key.
    SortedSetChange(Keyspace keys, Bytes key, long now) {
        this(keys, key, now, new Elements(keys).find(key, Cell.SORTED_SET, now));
    }

    private SortedSetChange(Keyspace keys, Bytes key, long now, @Nullable Cell set) {
        this.keys = keys;
        this.elements = new Elements(keys);
        this.key = key;
        this.now = now;
        this.set = set;
    }

    /// Begins with a new sorted set.
    static SortedSetChange ofNew(Keyspace keys, Bytes key, long now) {
        return new SortedSetChange(keys, key, now, created(keys, key, now));
    }

    /// A sorted set without members.
    private static Cell created(Keyspace keys, Bytes key, long now) {
        return Cell.collection(Cell.SORTED_SET, keys.newStamps(key, now, 2), 0, Cell.NEVER);
    }

    long added() {
        return added;
    }

    long changed() {
        return changed;
    }

    /// Returns the new score; null if the conditions do not hold.
    @Nullable Double increment(Bytes member, double delta, Conditions conditions) {
        Double old = SortedSets.score(keys, key, set, member);
        double sum = (old == null ? 0 : old) + delta;
        if (Double.isNaN(sum)) {
            throw new RefusedWrite("ERR resulting score is not a number (NaN)");
        }
        boolean isSet = set(member, sum, conditions);
        save();
        return isSet ? sum : null;
    }

    /// Returns whether the conditions hold.
    boolean set(Bytes member, double score, Conditions conditions) {
        Double old = SortedSets.score(keys, key, set, member);
        if (!conditions.hold(old, score)) {
            return false;
        }
        if (old == null || old != score) {
            Cell own = set;
            if (own == null) {
                own = created(keys, key, now);
                set = own;
            }
            if (old != null) {
                keys.elements().removeField(key, own.byScore(), ScoreOrder.name(old, member));
                index(own).removed(ScoreOrder.name(old, member));
            }
            keys.elements().putField(key, own, member, ScoreOrder.score(score));
            keys.elements()
                    .putField(key, own.byScore(), ScoreOrder.name(score, member), Bytes.EMPTY);
            index(own).added(ScoreOrder.name(score, member));
            added += old == null ? 1 : 0;
            changed += old == null ? 0 : 1;
        }
        return true;
    }

    void remove(Bytes member) {
        Double old = SortedSets.score(keys, key, set, member);
        if (old != null && set != null) {
            keys.elements().removeField(key, set, member);
            keys.elements().removeField(key, set.byScore(), ScoreOrder.name(old, member));
            index(set).removed(ScoreOrder.name(old, member));
            removed++;
            elements.checkTaken(removed);
        }
    }

    private IndexUpdate index(Cell own) {
        if (index == null) {
            index = new IndexUpdate(keys, key, own);
        }
        return index;
    }

    /// Returns the number of removed members.
    long save() {
        if (set != null) {
            index(set).save();
        }
        if (set != null && added + changed + removed > 0) {
            elements.save(key, set, set.fields() + added - removed);
        }
        return removed;
    }
}
