package dev.quorate.internal.kv.type;

import dev.quorate.internal.kv.command.KeyPage;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Finds members of sorted sets by position, score or name.
final class ScoreRanges {
    private static final String NO_SCORE = "ERR min or max is not a float";
    private static final String NO_NAME = "ERR min or max not valid string range item";

    /// Up to this many members are passed one by one, which is cheaper than reading the index.
    private static final int SKIPPED_MAX = 64;

    private final Keyspace keys;
    private boolean withScores;

    ScoreRanges(Keyspace keys) {
        this.keys = keys;
    }

    /// Whether the last command wanted scores, too.
    boolean withScores() {
        return withScores;
    }

    /// How a command selects members.
    private enum By {
        POSITION,
        SCORE,
        NAME
    }

    /// The forms in which commands describe a range.
    enum Syntax {
        /// Options choose the kind of bounds and the direction.
        GENERAL(By.POSITION, false),
        /// Like [#GENERAL], without `WITHSCORES`.
        STORE(By.POSITION, false),
        POSITIONS(By.POSITION, false),
        POSITIONS_BACK(By.POSITION, true),
        SCORES(By.SCORE, false),
        SCORES_BACK(By.SCORE, true),
        NAMES(By.NAME, false),
        NAMES_BACK(By.NAME, true);

        private final By by;
        private final boolean isBack;

        Syntax(By by, boolean isBack) {
            this.by = by;
            this.isBack = isBack;
        }
    }

    /// The range that the words after the key describe. It is limited, as one answer is.
    List<ScoreOrder.Scored> range(Bytes key, @Nullable Cell set, Words words, Syntax syntax) {
        return find(key, set, words, syntax, false).members;
    }

    /// The number of members in such a range, which may be large.
    long count(Bytes key, @Nullable Cell set, Words words, Syntax syntax) {
        return find(key, set, words, syntax, true).number;
    }

    private Found find(
            Bytes key, @Nullable Cell set, Words words, Syntax syntax, boolean onlyCounts) {

        Bytes first = words.next();
        Bytes last = words.next();
        By by = syntax.by;
        boolean isBack = syntax.isBack;
        boolean isGeneral = syntax == Syntax.GENERAL || syntax == Syntax.STORE;
        long offset = 0;
        long count = -1;
        boolean hasLimit = false;
        withScores = false;
        while (words.hasMore()) {
            String option = words.option();
            if (option.equals("withscores") && syntax.by != By.NAME && syntax != Syntax.STORE) {
                withScores = true;
            } else if (option.equals("limit")) {
                hasLimit = true;
                offset = words.integer();
                count = words.integer();
            } else if (isGeneral && option.equals("byscore")) {
                by = By.SCORE;
            } else if (isGeneral && option.equals("bylex")) {
                by = By.NAME;
            } else if (isGeneral && option.equals("rev")) {
                isBack = true;
            } else {
                throw Words.syntax();
            }
        }
        if (hasLimit && by == By.POSITION) {
            throw new RefusedWrite(
                    "ERR syntax error, LIMIT is only supported in combination with either BYSCORE"
                            + " or BYLEX");
        }
        if (withScores && by == By.NAME) {
            throw new RefusedWrite(
                    "ERR syntax error, WITHSCORES not supported in combination with BYLEX");
        }
        Bytes low = isBack && by != By.POSITION ? last : first;
        Bytes high = isBack && by != By.POSITION ? first : last;
        Found found = new Found(offset < 0 ? Long.MAX_VALUE : offset, count, onlyCounts);
        switch (by) {
            case POSITION ->
                    byPosition(key, set, new Words(List.of(low, low, high)), isBack, found);
            case SCORE ->
                    byScore(key, set, new ScoreBound(low), new ScoreBound(high), isBack, found);
            case NAME -> byName(key, set, new NameBound(low), new NameBound(high), isBack, found);
        }
        return found;
    }

    /// The members with the lowest or the highest scores.
    List<ScoreOrder.Scored> ends(Bytes key, Cell set, long count, boolean highest) {
        Found found = new Found(0, keys.semantics().count(count), false);
        visit(key, set, highest, found::add);
        return found.members;
    }

    /// Position of a member.
    long rank(Bytes key, Cell set, Bytes member, double score, boolean isBack) {
        if (keys.semantics().indexesCollections()) {
            Bytes name = ScoreOrder.name(score, member);
            Ranks ranks = new Ranks(keys, key, set);
            return isBack ? ranks.count(KeyPage.after(name), null) : ranks.count(Bytes.EMPTY, name);
        }
        long[] before = {0};
        visit(
                key,
                set,
                isBack,
                one -> {
                    boolean isSame = one.score() == score && one.member().equals(member);
                    before[0] += isSame ? 0 : 1;
                    return !isSame;
                });
        return before[0];
    }

    private interface MemberVisitor {
        boolean member(ScoreOrder.Scored one);
    }

    private void visit(Bytes key, Cell set, boolean isBack, MemberVisitor visitor) {
        Keyspace.KeyVisitor rows = (name, _) -> visitor.member(ScoreOrder.parse(name));
        if (isBack) {
            keys.elements().visitFieldsBack(key, set.byScore(), null, rows);
        } else {
            keys.elements().visitFields(key, set.byScore(), Bytes.EMPTY, rows);
        }
    }

    private void byPosition(
            Bytes key, @Nullable Cell set, Words bounds, boolean isBack, Found found) {
        long first = bounds.integer();
        long last = bounds.integer();
        if (set == null) {
            return;
        }
        long size = set.fields();
        long from = Math.max(0, first < 0 ? size + first : first);
        long to = Math.min(size - 1, last < 0 ? size + last : last);
        if (from > to) {
            return;
        }
        // begins at the nearer end
        boolean isNearEnd = from > size - 1 - to;
        long skipped = isNearEnd ? size - 1 - to : from;
        Found part = new Found(skipped, to - from + 1, false);
        if (keys.semantics().indexesCollections()) {
            between(key, set, Bytes.EMPTY, null, isBack != isNearEnd, part);
        } else {
            visit(key, set, isBack != isNearEnd, part::add);
        }
        found.members.addAll(isNearEnd ? part.members.reversed() : part.members);
    }

    /// Collects or counts the members whose rows lie in a range.
    ///
    /// @param to exclusive; null for no end
    private void between(
            Bytes key, Cell set, Bytes from, @Nullable Bytes to, boolean isBack, Found found) {
        if (found.onlyCounts) {
            found.number = new Ranks(keys, key, set).count(from, to);
            return;
        }
        if (found.skipped >= set.fields()) {
            return;
        }
        Bytes start = isBack ? to : from;
        Ranks ranks = found.skipped > SKIPPED_MAX ? new Ranks(keys, key, set) : null;
        if (ranks != null && ranks.isIndexed()) {
            long edge = start == null ? set.fields() : ranks.count(Bytes.EMPTY, start);
            long position = isBack ? edge - 1 - found.skipped : edge + found.skipped;
            if (position < 0 || position >= set.fields()) {
                return;
            }
            Bytes first = ranks.nameAt(position);
            start = isBack ? KeyPage.after(first) : first;
            found.skipped = 0;
        }
        Keyspace.KeyVisitor rows =
                (name, _) ->
                        Bytes.compareUnsigned(name, from) >= 0
                                && (to == null || Bytes.compareUnsigned(name, to) < 0)
                                && found.add(ScoreOrder.parse(name));
        if (isBack || start == null) {
            keys.elements().visitFieldsBack(key, set.byScore(), start, rows);
        } else {
            keys.elements().visitFields(key, set.byScore(), start, rows);
        }
    }

    private void byScore(
            Bytes key,
            @Nullable Cell set,
            ScoreBound low,
            ScoreBound high,
            boolean isBack,
            Found found) {
        if (set == null || low.score > high.score) {
            return;
        }
        if (keys.semantics().indexesCollections()) {
            between(
                    key,
                    set,
                    low.row(/* isLow= */ true),
                    high.row(/* isLow= */ false),
                    isBack,
                    found);
            return;
        }
        ScoreBound end = isBack ? low : high;
        Keyspace.KeyVisitor rows =
                (name, _) -> {
                    ScoreOrder.Scored one = ScoreOrder.parse(name);
                    boolean isInside = !low.excludes(one.score()) && !high.excludes(one.score());
                    boolean isBehind = isBack ? one.score() < end.score : one.score() > end.score;
                    return !isBehind && (!isInside || found.add(one));
                };
        if (isBack) {
            Bytes before =
                    high.score == Double.POSITIVE_INFINITY
                            ? null
                            : ScoreOrder.name(Math.nextUp(high.score) + 0.0, Bytes.EMPTY);
            keys.elements().visitFieldsBack(key, set.byScore(), before, rows);
        } else {
            keys.elements()
                    .visitFields(key, set.byScore(), ScoreOrder.name(low.score, Bytes.EMPTY), rows);
        }
    }

    /// All members are expected to have the same score, as in Redis. Otherwise all are compared.
    private void byName(
            Bytes key,
            @Nullable Cell set,
            NameBound low,
            NameBound high,
            boolean isBack,
            Found found) {
        if (set == null) {
            return;
        }
        Double score = keys.semantics().indexesCollections() ? commonScore(key, set) : null;
        if (score != null) {
            Bytes from = low.row(score, /* isLow= */ true);
            between(key, set, from, high.row(score, /* isLow= */ false), isBack, found);
        } else {
            visit(
                    key,
                    set,
                    isBack,
                    one -> {
                        boolean isInside =
                                low.includes(one.member(), true)
                                        && high.includes(one.member(), false);
                        return !isInside || found.add(one);
                    });
        }
    }

    /// The score of all members; null if they have several.
    private @Nullable Double commonScore(Bytes key, Cell set) {
        double lowest = ends(key, set, 1, /* highest= */ false).getFirst().score();
        double highest = ends(key, set, 1, /* highest= */ true).getFirst().score();
        return lowest == highest ? lowest : null;
    }

    /// One end of a range of scores.
    private static final class ScoreBound {
        private final double score;
        private final boolean isExclusive;

        ScoreBound(Bytes word) {
            isExclusive = !word.isEmpty() && word.at(0) == '(';
            Bytes number = isExclusive ? tail(word) : word;
            // as in Redis
            score = number.isEmpty() ? 0 : Words.real(number, NO_SCORE);
        }

        boolean excludes(double other) {
            return isExclusive && other == score;
        }

        /// The name at which the rows of the range begin, or before which they end.
        Bytes row(boolean isLow) {
            return isLow == isExclusive
                    ? ScoreOrder.behind(score)
                    : ScoreOrder.name(score, Bytes.EMPTY);
        }
    }

    /// One end of a range of names.
    private static final class NameBound {
        private final Bytes name;
        private final char kind;

        NameBound(Bytes word) {
            kind = word.isEmpty() ? ' ' : (char) word.at(0);
            name = word.isEmpty() ? word : tail(word);
            boolean isEnd = kind == '-' || kind == '+';
            if (!(isEnd && name.isEmpty()) && kind != '(' && kind != '[') {
                throw new RefusedWrite(NO_NAME);
            }
        }

        /// As [ScoreBound#row], among members of one score.
        Bytes row(double score, boolean isLow) {
            if (kind == '+') {
                return ScoreOrder.behind(score);
            }
            boolean isBehind = kind != '-' && isLow == (kind == '(');
            return ScoreOrder.name(score, isBehind ? KeyPage.after(name) : name);
        }

        /// Whether a member is on the side of the range.
        ///
        /// @param isLow whether this is the lower end
        boolean includes(Bytes member, boolean isLow) {
            if (kind == '-' || kind == '+') {
                return isLow == (kind == '-');
            }
            int order = RowOrder.UNSIGNED.compare(member, name);
            return order == 0 ? kind == '[' : isLow == order > 0;
        }
    }

    private static Bytes tail(Bytes word) {
        return Bytes.read(word.asBuffer().position(1), word.length() - 1);
    }

    /// Collects members after an offset.
    private final class Found {
        private final List<ScoreOrder.Scored> members = new ArrayList<>();
        private final Elements.Collected size = new Elements.Collected(keys.semantics());
        private final long count;
        private final boolean onlyCounts;
        private long skipped;
        private long number;

        /// @param count negative for all
        /// @param onlyCounts whether the members themselves are not needed
        Found(long skipped, long count, boolean onlyCounts) {
            this.skipped = skipped;
            this.count = count;
            this.onlyCounts = onlyCounts;
        }

        /// Returns whether to continue.
        boolean add(ScoreOrder.Scored one) {
            if (skipped > 0) {
                skipped--;
                return true;
            }
            if (count == 0) {
                return false;
            }
            number++;
            if (!onlyCounts) {
                members.add(one);
                size.add(one.member());
            }
            return count < 0 || number < count;
        }
    }
}
