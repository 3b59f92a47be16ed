package dev.quorate.kv.type;

import static dev.quorate.kv.request.CommandFlag.DENYOOM;
import static dev.quorate.kv.request.CommandFlag.FAST;
import static dev.quorate.types.ClusterVersion.V2;

import dev.quorate.kv.command.Reply;
import dev.quorate.kv.keyspace.Cell;
import dev.quorate.kv.keyspace.Elements;
import dev.quorate.kv.keyspace.IndexUpdate;
import dev.quorate.kv.keyspace.Keyspace;
import dev.quorate.kv.keyspace.RefusedWrite;
import dev.quorate.kv.request.Blocking;
import dev.quorate.kv.request.CommandDefinition;
import dev.quorate.kv.request.CommandFamily;
import dev.quorate.kv.request.CommandGroup;
import dev.quorate.kv.request.CommandSpec;
import dev.quorate.kv.request.KeyEvent;
import dev.quorate.kv.request.ReplySize;
import dev.quorate.kv.type.ScoreRanges.Syntax;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes commands on sorted sets. Each member has two rows: its score by its name, and its name
/// by its score ([ScoreOrder]).
public final class SortedSets {
    private static final CommandFamily<CallHandler<SortedSets>> SORTED_SET =
            new CommandFamily<>(CommandGroup.SORTED_SET);

    /// The definitions of these commands.
    public static final List<CommandDefinition<CallHandler<SortedSets>>> COMMANDS =
            List.of(
                    SORTED_SET
                            .write("bzmpop", -5)
                            .countedKeys(2)
                            .blocks(Blocking.ON_COUNTED_KEYS)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .emits((request, _) -> popEvent(Words.afterCounted(request, 2)))
                            .doc(
                                    "7.0.0",
                                    "O(N)",
                                    "Takes members from the first sorted set that has some, or"
                                            + " waits.")
                            .runs(SortedSets::popManyAfterTimeout),
                    SORTED_SET
                            .write("bzpopmax", -3, FAST)
                            .keys(1, -2)
                            .blocks(Blocking.ON_ANY_KEY)
                            .reply(ReplySize.ONE_VALUE)
                            .since(V2)
                            .emits(KeyEvent.ZPOPMAX)
                            .doc(
                                    "5.0.0",
                                    "O(log(N))",
                                    "Takes the member with the highest score, or waits for one.")
                            .differs(Differences.WAITING)
                            .runs(sets -> sets.popFirst(/* highest= */ true)),
                    SORTED_SET
                            .write("bzpopmin", -3, FAST)
                            .keys(1, -2)
                            .blocks(Blocking.ON_ANY_KEY)
                            .reply(ReplySize.ONE_VALUE)
                            .since(V2)
                            .emits(KeyEvent.ZPOPMIN)
                            .doc(
                                    "5.0.0",
                                    "O(log(N))",
                                    "Takes the member with the lowest score, or waits for one.")
                            .differs(Differences.WAITING)
                            .runs(sets -> sets.popFirst(/* highest= */ false)),
                    SORTED_SET
                            .write("zadd", -4, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.ZADD)
                            .doc(
                                    "1.2.0",
                                    "O(N)",
                                    "Adds members to a sorted set, or changes their scores.")
                            .runs(SortedSets::add),
                    SORTED_SET
                            .read("zcard", 2, FAST)
                            .key(1)
                            .since(V2)
                            .doc("1.2.0", "O(1)", "Returns the number of members of a sorted set.")
                            .runs(SortedSets::size),
                    SORTED_SET
                            .read("zcount", 4, FAST)
                            .key(1)
                            .since(V2)
                            .doc("2.0.0", "O(log(N))", "Counts members by score.")
                            .runs(sets -> sets.count(Syntax.SCORES)),
                    SORTED_SET
                            .read("zdiff", -3)
                            .countedKeys(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc(
                                    "6.2.0",
                                    "O(N)",
                                    "Returns the members of the first sorted set that no other"
                                            + " has.")
                            .runs(sets -> sets.combined(SetOperation.DIFFERENCE)),
                    SORTED_SET
                            .write("zdiffstore", -4, DENYOOM)
                            .targetAndCountedKeys()
                            .since(V2)
                            .emits(KeyEvent.ZDIFFSTORE)
                            .doc(
                                    "6.2.0",
                                    "O(N)",
                                    "Stores the members of the first sorted set that no other has.")
                            .differs(Differences.STORING)
                            .runs(sets -> sets.store(SetOperation.DIFFERENCE)),
                    SORTED_SET
                            .write("zincrby", 4, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.ZINCR)
                            .doc("1.2.0", "O(log(N))", "Adds to the score of a member.")
                            .runs(SortedSets::increment),
                    SORTED_SET
                            .read("zinter", -3)
                            .countedKeys(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("6.2.0", "O(N)", "Returns the members that all sorted sets have.")
                            .runs(sets -> sets.combined(SetOperation.INTERSECTION)),
                    SORTED_SET
                            .read("zintercard", -3)
                            .countedKeys(1)
                            .since(V2)
                            .doc("7.0.0", "O(N)", "Counts the members that all sorted sets have.")
                            .runs(SortedSets::countCommon),
                    SORTED_SET
                            .write("zinterstore", -4, DENYOOM)
                            .targetAndCountedKeys()
                            .since(V2)
                            .emits(KeyEvent.ZINTERSTORE)
                            .doc("2.0.0", "O(N)", "Stores the members that all sorted sets have.")
                            .differs(Differences.STORING)
                            .runs(sets -> sets.store(SetOperation.INTERSECTION)),
                    SORTED_SET
                            .read("zlexcount", 4, FAST)
                            .key(1)
                            .since(V2)
                            .doc("2.8.9", "O(log(N))", "Counts members by name.")
                            .runs(sets -> sets.count(Syntax.NAMES)),
                    SORTED_SET
                            .write("zmpop", -4)
                            .countedKeys(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .emits((request, _) -> popEvent(Words.afterCounted(request, 1)))
                            .doc(
                                    "7.0.0",
                                    "O(N)",
                                    "Takes members from the first sorted set that has some.")
                            .runs(SortedSets::popMany),
                    SORTED_SET
                            .read("zmscore", -3, FAST)
                            .key(1)
                            .since(V2)
                            .doc("6.2.0", "O(N)", "Returns the scores of members.")
                            .runs(SortedSets::scores),
                    SORTED_SET
                            .write("zpopmax", -2, FAST)
                            .key(1)
                            .reply(ReplySize.ONE_OR_COUNT)
                            .since(V2)
                            .emits(KeyEvent.ZPOPMAX)
                            .doc("5.0.0", "O(N)", "Takes the members with the highest scores.")
                            .runs(sets -> sets.pop(/* highest= */ true)),
                    SORTED_SET
                            .write("zpopmin", -2, FAST)
                            .key(1)
                            .reply(ReplySize.ONE_OR_COUNT)
                            .since(V2)
                            .emits(KeyEvent.ZPOPMIN)
                            .doc("5.0.0", "O(N)", "Takes the members with the lowest scores.")
                            .runs(sets -> sets.pop(/* highest= */ false)),
                    SORTED_SET
                            .read("zrandmember", -2)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("6.2.0", "O(N)", "Returns random members of a sorted set.")
                            .runs(SortedSets::sample),
                    SORTED_SET
                            .read("zrange", -4)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc(
                                    "1.2.0",
                                    "O(log(N)+M)",
                                    "Returns members by position, score or name.")
                            .runs(sets -> sets.range(Syntax.GENERAL)),
                    SORTED_SET
                            .read("zrangebylex", -4)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("2.8.9", "O(log(N)+M)", "Returns members by name.")
                            .runs(sets -> sets.range(Syntax.NAMES)),
                    SORTED_SET
                            .read("zrangebyscore", -4)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("1.0.5", "O(log(N)+M)", "Returns members by score.")
                            .runs(sets -> sets.range(Syntax.SCORES)),
                    SORTED_SET
                            .write("zrangestore", -5, DENYOOM)
                            .keys(1, 2)
                            .since(V2)
                            .emits(KeyEvent.ZRANGESTORE)
                            .doc("6.2.0", "O(N)", "Stores members by position, score or name.")
                            .differs(Differences.STORING)
                            .runs(SortedSets::storeRange),
                    SORTED_SET
                            .read("zrank", -3, FAST)
                            .key(1)
                            .since(V2)
                            .doc(
                                    "2.0.0",
                                    "O(log(N))",
                                    "Returns the position of a member, by ascending score.")
                            .runs(sets -> sets.rank(/* highest= */ false)),
                    SORTED_SET
                            .write("zrem", -3, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.ZREM)
                            .doc("1.2.0", "O(N)", "Removes members from a sorted set.")
                            .runs(SortedSets::remove),
                    SORTED_SET
                            .write("zremrangebylex", 4)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.ZREMRANGEBYLEX)
                            .doc("2.8.9", "O(N)", "Removes members by name.")
                            .differs(Differences.REMOVING)
                            .runs(sets -> sets.removeRange(Syntax.NAMES)),
                    SORTED_SET
                            .write("zremrangebyrank", 4)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.ZREMRANGEBYRANK)
                            .doc("2.0.0", "O(N)", "Removes members by position.")
                            .differs(Differences.REMOVING)
                            .runs(sets -> sets.removeRange(Syntax.POSITIONS)),
                    SORTED_SET
                            .write("zremrangebyscore", 4)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.ZREMRANGEBYSCORE)
                            .doc("1.2.0", "O(N)", "Removes members by score.")
                            .differs(Differences.REMOVING)
                            .runs(sets -> sets.removeRange(Syntax.SCORES)),
                    SORTED_SET
                            .read("zrevrange", -4)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc(
                                    "1.2.0",
                                    "O(log(N)+M)",
                                    "Returns members by position, highest scores first.")
                            .runs(sets -> sets.range(Syntax.POSITIONS_BACK)),
                    SORTED_SET
                            .read("zrevrangebylex", -4)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc(
                                    "2.8.9",
                                    "O(log(N)+M)",
                                    "Returns members by name, last ones first.")
                            .runs(sets -> sets.range(Syntax.NAMES_BACK)),
                    SORTED_SET
                            .read("zrevrangebyscore", -4)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("2.2.0", "O(log(N)+M)", "Returns members by score, highest first.")
                            .runs(sets -> sets.range(Syntax.SCORES_BACK)),
                    SORTED_SET
                            .read("zrevrank", -3, FAST)
                            .key(1)
                            .since(V2)
                            .doc(
                                    "2.0.0",
                                    "O(log(N))",
                                    "Returns the position of a member, by descending score.")
                            .runs(sets -> sets.rank(/* highest= */ true)),
                    SORTED_SET
                            .read("zscan", -3)
                            .key(1)
                            .reply(ReplySize.PAGE)
                            .since(V2)
                            .doc(
                                    "2.8.0",
                                    "O(1)",
                                    "Returns some members of a sorted set, and a cursor to"
                                            + " continue.")
                            .runs(sets -> sets.call.scan(Cell.SORTED_SET)),
                    SORTED_SET
                            .read("zscore", 3, FAST)
                            .key(1)
                            .since(V2)
                            .doc("1.2.0", "O(1)", "Returns the score of a member.")
                            .runs(SortedSets::oneScore),
                    SORTED_SET
                            .read("zunion", -3)
                            .countedKeys(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc(
                                    "6.2.0",
                                    "O(N)",
                                    "Returns the members that any of the sorted sets has.")
                            .runs(sets -> sets.combined(SetOperation.UNION)),
                    SORTED_SET
                            .write("zunionstore", -4, DENYOOM)
                            .targetAndCountedKeys()
                            .since(V2)
                            .emits(KeyEvent.ZUNIONSTORE)
                            .doc(
                                    "2.0.0",
                                    "O(N)",
                                    "Stores the members that any of the sorted sets has.")
                            .differs(Differences.STORING)
                            .runs(sets -> sets.store(SetOperation.UNION)));

    private final Keyspace keys;
    private final Invocation call;
    private final Words words;
    private final long now;
    private final Elements elements;
    private final ScoreRanges ranges;
    private final CombinedScores combined;

    public SortedSets(Invocation call) {
        this.keys = call.keys();
        this.call = call;
        this.words = call.words();
        this.now = call.now();
        this.elements = new Elements(keys);
        this.ranges = new ScoreRanges(keys);
        this.combined = new CombinedScores(keys);
    }

    private @Nullable Cell find(Bytes key) {
        return elements.find(key, Cell.SORTED_SET, now);
    }

    /// A sorted set without members.
    private Cell created(Bytes key) {
        return Cell.collection(Cell.SORTED_SET, keys.newStamps(key, now, 2), 0, Cell.NEVER);
    }

    /// Replaces a key of any type by a sorted set.
    private Reply store(Bytes target, List<ScoreOrder.Scored> members) {
        elements.checkMoved(members.size());
        if (members.isEmpty()) {
            keys.remove(target);
            return new Reply.Int(0);
        }
        Change change = new Change(target, created(target));
        keys.remove(target);
        for (ScoreOrder.Scored one : members) {
            change.set(one.member(), one.score(), Conditions.NONE);
        }
        change.save();
        return new Reply.Int(members.size());
    }

    private Reply increment() {
        Bytes key = words.next();
        Change change = new Change(key);
        double delta = words.real();
        return orNil(change.increment(words.next(), delta, Conditions.NONE));
    }

    private Reply remove() {
        Change change = new Change(words.next());
        words.rest().forEach(change::remove);
        return new Reply.Int(change.save());
    }

    private Reply popManyAfterTimeout() {
        words.next();
        return popMany();
    }

    private Reply removeRange(Syntax syntax) {
        Bytes key = words.next();
        Cell set = find(key);
        Change change = new Change(key);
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

    private Reply storeRange() {
        Bytes target = words.next();
        Bytes source = words.next();
        return store(target, ranges.range(source, find(source), words, Syntax.STORE));
    }

    private Reply store(SetOperation operation) {
        return store(words.next(), combined.combine(operation, /* isStored= */ true, words, now));
    }

    private Reply combined(SetOperation operation) {
        List<ScoreOrder.Scored> found =
                combined.combine(operation, /* isStored= */ false, words, now);
        return combined.withScores() ? scored(found) : new Reply.Sequence(names(found));
    }

    private Reply countCommon() {
        return new Reply.Int(combined.count(words, now));
    }

    private Reply size() {
        Bytes key = words.next();
        Cell set = find(key);
        return new Reply.Int(set == null ? 0 : set.fields());
    }

    private Reply oneScore() {
        Bytes key = words.next();
        Cell set = find(key);
        return orNil(score(key, set, words.next()));
    }

    private Reply scores() {
        Bytes key = words.next();
        Cell set = find(key);
        List<Reply> scores = new ArrayList<>();
        words.rest().forEach(member -> scores.add(orNil(score(key, set, member))));
        return new Reply.Sequence(scores);
    }

    private Reply rank(boolean highest) {
        Bytes key = words.next();
        Cell set = find(key);
        Bytes member = words.next();
        boolean withScore = words.has("withscore");
        words.end();
        Double score = score(key, set, member);
        if (set == null || score == null) {
            return withScore ? new Reply.NoSequence() : Reply.NIL;
        }
        Reply rank = new Reply.Int(ranges.rank(key, set, member, score, highest));
        return withScore ? Reply.list(rank, new Reply.Real(score)) : rank;
    }

    private Reply sample() {
        Bytes key = words.next();
        Cell set = find(key);
        boolean isMany = words.hasMore();
        long count = isMany ? words.integer() : 1;
        boolean withScores = words.has("withscores");
        words.end();
        RandomElements.checkCount(count, withScores);
        List<Bytes> chosen = RandomElements.choose(call, key, set, count);
        if (!isMany) {
            return chosen.isEmpty() ? Reply.NIL : new Reply.Bulk(chosen.getFirst());
        }
        if (!withScores) {
            return new Reply.Sequence(Elements.bulks(chosen));
        }
        List<Reply> scored = new ArrayList<>();
        for (Bytes member : chosen) {
            scored.add(new Reply.Bulk(member));
            scored.add(orNil(score(key, set, member)));
        }
        return new Reply.Scored(scored);
    }

    private Reply count(Syntax syntax) {
        Bytes key = words.next();
        Cell set = find(key);
        return new Reply.Int(ranges.count(key, set, words, syntax));
    }

    private Reply range(Syntax syntax) {
        Bytes key = words.next();
        Cell set = find(key);
        List<ScoreOrder.Scored> found = ranges.range(key, set, words, syntax);
        return ranges.withScores() ? scored(found) : new Reply.Sequence(names(found));
    }

    private static KeyEvent popEvent(Bytes end) {
        return CommandSpec.lower(end).equals("max") ? KeyEvent.ZPOPMAX : KeyEvent.ZPOPMIN;
    }

    private @Nullable Double score(Bytes key, @Nullable Cell set, Bytes member) {
        Bytes score = set == null ? null : keys.field(key, set, member);
        return score == null ? null : ScoreOrder.scoreOf(score);
    }

    private static Reply orNil(@Nullable Double score) {
        return score == null ? Reply.NIL : new Reply.Real(score);
    }

    private static List<Reply> names(List<ScoreOrder.Scored> found) {
        return Elements.bulks(found.stream().map(ScoreOrder.Scored::member).toList());
    }

    private static Reply scored(List<ScoreOrder.Scored> found) {
        List<Reply> items = new ArrayList<>();
        for (ScoreOrder.Scored one : found) {
            items.add(new Reply.Bulk(one.member()));
            items.add(new Reply.Real(one.score()));
        }
        return new Reply.Scored(items);
    }

    /// Conditions of `ZADD` on the present score.
    private record Conditions(boolean absent, boolean present, boolean greater, boolean less) {
        static final Conditions NONE = new Conditions(false, false, false, false);

        boolean hold(@Nullable Double old, double score) {
            if (old == null) {
                return !present;
            }
            return !absent && !(greater && score <= old) && !(less && score >= old);
        }
    }

    /// `ZADD key [NX | XX] [GT | LT] [CH] [INCR] score member …`.
    private Reply add() {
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
            scores.add(Words.real(pairs.get(i), "ERR value is not a valid float"));
        }
        Conditions conditions = new Conditions(absent, present, greater, less);
        Change change = new Change(key);
        if (increments) {
            return orNil(change.increment(pairs.get(1), scores.getFirst(), conditions));
        }
        for (int i = 0; i < scores.size(); i++) {
            change.set(pairs.get(2 * i + 1), scores.get(i), conditions);
        }
        change.save();
        return new Reply.Int(countsChanges ? change.added + change.changed : change.added);
    }

    private Reply pop(boolean highest) {
        Bytes key = words.next();
        boolean isMany = words.hasMore();
        long count = isMany ? words.count() : 1;
        words.end();
        List<ScoreOrder.Scored> taken = take(key, count, highest);
        if (isMany || taken.isEmpty()) {
            return scored(taken);
        }
        return Reply.list(
                new Reply.Bulk(taken.getFirst().member()),
                new Reply.Real(taken.getFirst().score()));
    }

    private List<ScoreOrder.Scored> take(Bytes key, long count, boolean highest) {
        Cell set = find(key);
        if (set == null || count == 0) {
            return List.of();
        }
        List<ScoreOrder.Scored> taken = ranges.ends(key, set, count, highest);
        Change change = new Change(key);
        taken.forEach(one -> change.remove(one.member()));
        change.save();
        return taken;
    }

    /// `BZPOPMIN` and `BZPOPMAX`, without waiting.
    private Reply popFirst(boolean highest) {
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

    private Reply popMany() {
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

    /// Changes members of one sorted set, which is saved at the end.
    private final class Change {
        private final Bytes key;

        private @Nullable Cell set;
        private @Nullable IndexUpdate index;
        private long added;
        private long changed;
        private long removed;

        Change(Bytes key) {
            this.key = key;

            this.set = find(key);
        }

        /// Begins with a new sorted set.
        Change(Bytes key, Cell created) {
            this.key = key;

            this.set = created;
        }

        /// Returns the new score; null if the conditions do not hold.
        @Nullable Double increment(Bytes member, double delta, Conditions conditions) {
            Double old = score(key, set, member);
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
            Double old = score(key, set, member);
            if (!conditions.hold(old, score)) {
                return false;
            }
            if (old == null || old != score) {
                Cell own = set;
                if (own == null) {
                    own = created(key);
                    set = own;
                }
                if (old != null) {
                    keys.removeField(key, own.byScore(), ScoreOrder.name(old, member));
                    index(own).removed(ScoreOrder.name(old, member));
                }
                keys.putField(key, own, member, ScoreOrder.score(score));
                keys.putField(key, own.byScore(), ScoreOrder.name(score, member), Bytes.EMPTY);
                index(own).added(ScoreOrder.name(score, member));
                added += old == null ? 1 : 0;
                changed += old == null ? 0 : 1;
            }
            return true;
        }

        void remove(Bytes member) {
            Double old = score(key, set, member);
            if (old != null && set != null) {
                keys.removeField(key, set, member);
                keys.removeField(key, set.byScore(), ScoreOrder.name(old, member));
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
}
