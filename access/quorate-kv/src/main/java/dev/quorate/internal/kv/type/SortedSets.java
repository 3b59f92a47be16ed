package dev.quorate.internal.kv.type;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.types.ClusterVersion.V2;

import dev.quorate.internal.kv.type.ScoreRanges.Syntax;
import dev.quorate.internal.listener.request.Blocking;
import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.ReplySize;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.KeyEvent;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Defines the commands on sorted sets, and executes those that read. Each member has two rows: its
/// score by its name, and its name by its score ([ScoreOrder]).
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
                            .runs(sets -> sets.writes().popManyAfterTimeout()),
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
                            .runs(sets -> sets.writes().popFirst(/* highest= */ true)),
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
                            .runs(sets -> sets.writes().popFirst(/* highest= */ false)),
                    SORTED_SET
                            .write("zadd", -4, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.ZADD)
                            .doc(
                                    "1.2.0",
                                    "O(N)",
                                    "Adds members to a sorted set, or changes their scores.")
                            .runs(sets -> sets.writes().add()),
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
                            .runs(sets -> sets.writes().store(SetOperation.DIFFERENCE)),
                    SORTED_SET
                            .write("zincrby", 4, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.ZINCR)
                            .doc("1.2.0", "O(log(N))", "Adds to the score of a member.")
                            .runs(sets -> sets.writes().increment()),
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
                            .runs(sets -> sets.writes().store(SetOperation.INTERSECTION)),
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
                            .runs(sets -> sets.writes().popMany()),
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
                            .runs(sets -> sets.writes().pop(/* highest= */ true)),
                    SORTED_SET
                            .write("zpopmin", -2, FAST)
                            .key(1)
                            .reply(ReplySize.ONE_OR_COUNT)
                            .since(V2)
                            .emits(KeyEvent.ZPOPMIN)
                            .doc("5.0.0", "O(N)", "Takes the members with the lowest scores.")
                            .runs(sets -> sets.writes().pop(/* highest= */ false)),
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
                            .differs(
                                    "LIMIT is refused in a range by rank. Some surplus arguments"
                                            + " are accepted.")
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
                            .runs(sets -> sets.writes().storeRange()),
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
                            .runs(sets -> sets.writes().remove()),
                    SORTED_SET
                            .write("zremrangebylex", 4)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.ZREMRANGEBYLEX)
                            .doc("2.8.9", "O(N)", "Removes members by name.")
                            .differs(Differences.REMOVING)
                            .runs(sets -> sets.writes().removeRange(Syntax.NAMES)),
                    SORTED_SET
                            .write("zremrangebyrank", 4)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.ZREMRANGEBYRANK)
                            .doc("2.0.0", "O(N)", "Removes members by position.")
                            .differs(Differences.REMOVING)
                            .runs(sets -> sets.writes().removeRange(Syntax.POSITIONS)),
                    SORTED_SET
                            .write("zremrangebyscore", 4)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.ZREMRANGEBYSCORE)
                            .doc("1.2.0", "O(N)", "Removes members by score.")
                            .differs(Differences.REMOVING)
                            .runs(sets -> sets.writes().removeRange(Syntax.SCORES)),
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
                            .differs(
                                    "Returns pages of about COUNT members, ordered by member and"
                                            + " not by score, even for a small set.")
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
                            .runs(sets -> sets.writes().store(SetOperation.UNION)));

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

    private SortedSetWrites writes() {
        return new SortedSetWrites(call);
    }

    private @Nullable Cell find(Bytes key) {
        return elements.find(key, Cell.SORTED_SET, now);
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
        return orNil(score(keys, key, set, words.next()));
    }

    private Reply scores() {
        Bytes key = words.next();
        Cell set = find(key);
        List<Reply> scores = new ArrayList<>();
        words.rest().forEach(member -> scores.add(orNil(score(keys, key, set, member))));
        return new Reply.Sequence(scores);
    }

    private Reply rank(boolean highest) {
        Bytes key = words.next();
        Cell set = find(key);
        Bytes member = words.next();
        boolean withScore = words.has("withscore");
        words.end();
        Double score = score(keys, key, set, member);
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
            scored.add(orNil(score(keys, key, set, member)));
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

    static @Nullable Double score(Keyspace keys, Bytes key, @Nullable Cell set, Bytes member) {
        Bytes score = set == null ? null : keys.elements().field(key, set, member);
        return score == null ? null : ScoreOrder.scoreOf(score);
    }

    static Reply orNil(@Nullable Double score) {
        return score == null ? Reply.NIL : new Reply.Real(score);
    }

    private static List<Reply> names(List<ScoreOrder.Scored> found) {
        return Elements.bulks(found.stream().map(ScoreOrder.Scored::member).toList());
    }

    static Reply scored(List<ScoreOrder.Scored> found) {
        List<Reply> items = new ArrayList<>();
        for (ScoreOrder.Scored one : found) {
            items.add(new Reply.Bulk(one.member()));
            items.add(new Reply.Real(one.score()));
        }
        return new Reply.Scored(items);
    }
}
