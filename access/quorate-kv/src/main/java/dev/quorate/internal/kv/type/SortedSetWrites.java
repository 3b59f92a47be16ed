package dev.quorate.internal.kv.type;

import dev.quorate.internal.kv.type.ScoreRanges.Syntax;
import dev.quorate.internal.kv.type.SortedSetChange.Conditions;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes the commands of [SortedSets] that write.
final class SortedSetWrites {
    private final Keyspace keys;
    private final Words words;
    private final long now;
    private final Elements elements;
    private final ScoreRanges ranges;
    private final CombinedScores combined;

    SortedSetWrites(Invocation call) {
        keys = call.keys();
        words = call.words();
        now = call.now();
        elements = new Elements(keys);
        ranges = new ScoreRanges(keys);
        combined = new CombinedScores(keys);
    }

    private @Nullable Cell find(Bytes key) {
        return elements.find(key, Cell.SORTED_SET, now);
    }

    /// `ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member …`.
    Reply add() {
        Bytes key = words.next();
        boolean absent = false;
        boolean present = false;
        boolean greater = false;
        boolean less = false;
        boolean countsChanges = false;
        boolean increments = false;
        boolean isOption = true;
        while (isOption) {
            if (words.has("nx")) {
                absent = true;
            } else if (words.has("xx")) {
                present = true;
            } else if (words.has("gt")) {
                greater = true;
            } else if (words.has("lt")) {
                less = true;
            } else if (words.has("ch")) {
                countsChanges = true;
            } else if (words.has("incr")) {
                increments = true;
            } else {
                isOption = false;
            }
        }
        List<Bytes> pairs = words.rest();
        if (pairs.isEmpty() || pairs.size() % 2 != 0) {
            throw Words.syntax();
        }
        if (absent && present) {
            throw new RefusedWrite("ERR XX and NX options at the same time are not compatible");
        }
        if ((greater && less) || (absent && (greater || less))) {
            throw new RefusedWrite(
                    "ERR GT, LT, and/or NX options at the same time are not compatible");
        }
        if (increments && pairs.size() > 2) {
            throw new RefusedWrite("ERR INCR option supports a single increment-element pair");
        }
        List<Double> scores = new ArrayList<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            scores.add(
                    Words.score(pairs.get(i), "ERR value is not a valid float", keys.semantics()));
        }
        Conditions conditions = new Conditions(absent, present, greater, less);
        SortedSetChange change = new SortedSetChange(keys, key, now);
        if (increments) {
            return SortedSets.orNil(change.increment(pairs.get(1), scores.getFirst(), conditions));
        }
        for (int i = 0; i < scores.size(); i++) {
            change.set(pairs.get(2 * i + 1), scores.get(i), conditions);
        }
        change.save();
        return new Reply.Int(countsChanges ? change.added() + change.changed() : change.added());
    }

    Reply increment() {
        Bytes key = words.next();
        SortedSetChange change = new SortedSetChange(keys, key, now);
        double delta =
                Words.score(words.next(), "ERR value is not a valid float", keys.semantics());
        return SortedSets.orNil(change.increment(words.next(), delta, Conditions.NONE));
    }

    Reply remove() {
        SortedSetChange change = new SortedSetChange(keys, words.next(), now);
        words.rest().forEach(change::remove);
        return new Reply.Int(change.save());
    }

    Reply removeRange(Syntax syntax) {
        Bytes key = words.next();
        Cell set = find(key);
        SortedSetChange change = new SortedSetChange(keys, key, now);
        List<ScoreOrder.Scored> found = ranges.range(key, set, words, syntax);
        if (!keys.semantics().honoursCounts()) {
            elements.checkMoved(found.size());
        } else if (set != null && found.size() == set.fields()) {
            keys.remove(key);
            return new Reply.Int(found.size());
        }
        for (ScoreOrder.Scored one : found) {
            change.remove(one.member());
        }
        return new Reply.Int(change.save());
    }

    Reply storeRange() {
        Bytes target = words.next();
        Bytes source = words.next();
        return store(target, ranges.range(source, find(source), words, Syntax.STORE));
    }

    Reply store(SetOperation operation) {
        return store(words.next(), combined.combine(operation, /* isStored= */ true, words, now));
    }

    /// Replaces a key of any type by a sorted set.
    private Reply store(Bytes target, List<ScoreOrder.Scored> members) {
        elements.checkMoved(members.size());
        if (members.isEmpty()) {
            keys.remove(target);
            return new Reply.Int(0);
        }
        SortedSetChange change = SortedSetChange.ofNew(keys, target, now);
        keys.remove(target);
        for (ScoreOrder.Scored one : members) {
            change.set(one.member(), one.score(), Conditions.NONE);
        }
        change.save();
        return new Reply.Int(members.size());
    }

    Reply pop(boolean highest) {
        Bytes key = words.next();
        boolean isMany = words.hasMore();
        long count = isMany ? words.count() : 1;
        words.end();
        List<ScoreOrder.Scored> taken = take(key, count, highest);
        if (isMany || taken.isEmpty()) {
            return SortedSets.scored(taken);
        }
        return Reply.list(
                new Reply.Bulk(taken.getFirst().member()),
                new Reply.Real(taken.getFirst().score()));
    }

    /// `BZPOPMIN` and `BZPOPMAX`, without waiting.
    Reply popFirst(boolean highest) {
        List<Bytes> rest = words.rest();
        for (Bytes key : rest.subList(0, rest.size() - 1)) {
            List<ScoreOrder.Scored> taken = take(key, 1, highest);
            if (!taken.isEmpty()) {
                return Reply.list(
                        new Reply.Bulk(key),
                        new Reply.Bulk(taken.getFirst().member()),
                        new Reply.Real(taken.getFirst().score()));
            }
        }
        return new Reply.NoSequence();
    }

    Reply popManyAfterTimeout() {
        words.next();
        return popMany();
    }

    Reply popMany() {
        List<Bytes> from = words.counted();
        String end = words.option();
        if (!end.equals("min") && !end.equals("max")) {
            throw Words.syntax();
        }
        long count = words.lastCount();
        for (Bytes key : from) {
            List<ScoreOrder.Scored> taken = take(key, count, end.equals("max"));
            if (!taken.isEmpty()) {
                List<Reply> pairs = new ArrayList<>();
                for (ScoreOrder.Scored one : taken) {
                    pairs.add(
                            Reply.list(new Reply.Bulk(one.member()), new Reply.Real(one.score())));
                }
                return Reply.list(new Reply.Bulk(key), new Reply.Sequence(pairs));
            }
        }
        return new Reply.NoSequence();
    }

    private List<ScoreOrder.Scored> take(Bytes key, long count, boolean highest) {
        Cell set = find(key);
        if (set == null || count == 0) {
            return List.of();
        }
        List<ScoreOrder.Scored> taken = ranges.ends(key, set, count, highest);
        SortedSetChange change = new SortedSetChange(keys, key, now);
        taken.forEach(one -> change.remove(one.member()));
        change.save();
        return taken;
    }
}
