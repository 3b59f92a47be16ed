package dev.quorate.internal.kv.type;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.types.ClusterVersion.V2;

import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.ReplySize;
import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.IndexUpdate;
import dev.quorate.internal.rows.keyspace.KeyEvent;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes commands on sets. Each member is the name of a row.
public final class Sets {
    private static final CommandFamily<CallHandler<Sets>> SET =
            new CommandFamily<>(CommandGroup.SET);

    /// The definitions of these commands.
    public static final List<CommandDefinition<CallHandler<Sets>>> COMMANDS =
            List.of(
                    SET.write("sadd", -3, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.SADD)
                            .doc("1.0.0", "O(N)", "Adds members to a set.")
                            .runs(sets -> sets.add(sets.words.next(), sets.words.rest())),
                    SET.read("scard", 2, FAST)
                            .key(1)
                            .since(V2)
                            .doc("1.0.0", "O(1)", "Returns the number of members of a set.")
                            .runs(Sets::size),
                    SET.read("sdiff", -2)
                            .keys(1, -1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc(
                                    "1.0.0",
                                    "O(N)",
                                    "Returns the members of the first set that no other has.")
                            .runs(sets -> sets.combined(SetOperation.DIFFERENCE)),
                    SET.write("sdiffstore", -3, DENYOOM)
                            .keys(1, -1)
                            .since(V2)
                            .emits(KeyEvent.SDIFFSTORE)
                            .doc(
                                    "1.0.0",
                                    "O(N)",
                                    "Stores the members of the first set that no other has.")
                            .differs(Differences.STORING)
                            .runs(sets -> sets.store(SetOperation.DIFFERENCE)),
                    SET.read("sinter", -2)
                            .keys(1, -1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("1.0.0", "O(N)", "Returns the members that all sets have.")
                            .runs(sets -> sets.combined(SetOperation.INTERSECTION)),
                    SET.read("sintercard", -3)
                            .countedKeys(1)
                            .since(V2)
                            .doc("7.0.0", "O(N)", "Counts the members that all sets have.")
                            .runs(Sets::countCommon),
                    SET.write("sinterstore", -3, DENYOOM)
                            .keys(1, -1)
                            .since(V2)
                            .emits(KeyEvent.SINTERSTORE)
                            .doc("1.0.0", "O(N)", "Stores the members that all sets have.")
                            .differs(Differences.STORING)
                            .runs(sets -> sets.store(SetOperation.INTERSECTION)),
                    SET.read("sismember", 3, FAST)
                            .key(1)
                            .since(V2)
                            .doc("1.0.0", "O(1)", "Tells whether a set has a member.")
                            .runs(Sets::isMember),
                    SET.read("smembers", 2)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("1.0.0", "O(N)", "Returns the members of a set.")
                            .runs(Sets::all),
                    SET.read("smismember", -3, FAST)
                            .key(1)
                            .since(V2)
                            .doc("6.2.0", "O(N)", "Tells which of the members a set has.")
                            .runs(Sets::areMembers),
                    SET.write("smove", 4, FAST)
                            .keys(1, 2)
                            .since(V2)
                            .emits(KeyEvent.fromTo(KeyEvent.SREM, KeyEvent.SADD))
                            .doc("1.0.0", "O(1)", "Moves a member from one set to another.")
                            .runs(Sets::move),
                    SET.write("spop", -2, FAST)
                            .key(1)
                            .reply(ReplySize.ONE_OR_COUNT)
                            .since(V2)
                            .emits(KeyEvent.SPOP)
                            .doc("1.0.0", "O(N)", "Takes random members from a set.")
                            .runs(Sets::pop),
                    SET.read("srandmember", -2)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("1.0.0", "O(N)", "Returns random members of a set.")
                            .runs(Sets::sample),
                    SET.write("srem", -3, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.SREM)
                            .doc("1.0.0", "O(N)", "Removes members from a set.")
                            .runs(sets -> sets.remove(sets.words.next(), sets.words.rest())),
                    SET.read("sscan", -3)
                            .key(1)
                            .reply(ReplySize.PAGE)
                            .since(V2)
                            .doc(
                                    "2.8.0",
                                    "O(1)",
                                    "Returns some members of a set, and a cursor to continue.")
                            .differs(
                                    "Returns pages of about COUNT members, in the order of their"
                                            + " bytes, even for a small set.")
                            .runs(sets -> sets.call.scan(Cell.SET)),
                    SET.read("sunion", -2)
                            .keys(1, -1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("1.0.0", "O(N)", "Returns the members that any of the sets has.")
                            .runs(sets -> sets.combined(SetOperation.UNION)),
                    SET.write("sunionstore", -3, DENYOOM)
                            .keys(1, -1)
                            .since(V2)
                            .emits(KeyEvent.SUNIONSTORE)
                            .doc("1.0.0", "O(N)", "Stores the members that any of the sets has.")
                            .differs(Differences.STORING)
                            .runs(sets -> sets.store(SetOperation.UNION)));

    private static final Reply ZERO = new Reply.Int(0);
    private static final Reply ONE = new Reply.Int(1);

    /// Redis's default for `set-max-intset-entries`.
    private static final int ORDERED_INTEGERS_MAX = 512;

    private final Keyspace keys;
    private final Invocation call;
    private final Words words;
    private final long now;
    private final Elements elements;

    public Sets(Invocation call) {
        this.keys = call.keys();
        this.call = call;
        this.words = call.words();
        this.now = call.now();
        this.elements = new Elements(keys);
    }

    private Reply store(SetOperation operation) {
        Bytes target = words.next();
        List<Bytes> combined = combine(operation, words.rest());
        elements.checkMoved(combined.size());
        if (combined.isEmpty()) {
            keys.remove(target);
        } else {
            Cell set = created(target);
            keys.remove(target);
            add(target, set, combined);
        }
        return new Reply.Int(combined.size());
    }

    private Reply combined(SetOperation operation) {
        return reply(combine(operation, words.rest()));
    }

    private Reply reply(List<Bytes> members) {
        boolean isNumeric =
                keys.semantics().ordersIntegerSets()
                        && members.size() <= ORDERED_INTEGERS_MAX
                        && members.stream().allMatch(member -> Decimal.parse(member).isPresent());
        return new Reply.Members(
                Elements.bulks(
                        isNumeric
                                ? members.stream()
                                        .sorted(
                                                Comparator.comparingLong(member ->
                                                        Decimal.parse(member).orElseThrow()))
                                        .toList()
                                : members));
    }

    private Reply countCommon() {
        List<Bytes> from = words.counted();
        long limit = words.has("limit") ? words.atLeast(0, "ERR LIMIT can't be negative") : 0;
        words.end();
        long[] count = {0};
        combine(SetOperation.INTERSECTION, from, _ -> ++count[0] != limit);
        return new Reply.Int(count[0]);
    }

    private Reply size() {
        Bytes key = words.next();
        Cell set = elements.find(key, Cell.SET, now);
        return new Reply.Int(set == null ? 0 : set.fields());
    }

    private Reply isMember() {
        Bytes key = words.next();
        Cell set = elements.find(key, Cell.SET, now);
        return has(key, set, words.next()) ? ONE : ZERO;
    }

    private Reply areMembers() {
        Bytes key = words.next();
        Cell set = elements.find(key, Cell.SET, now);
        List<Reply> answers = new ArrayList<>();
        for (Bytes member : words.rest()) {
            answers.add(has(key, set, member) ? ONE : ZERO);
        }
        return new Reply.Sequence(answers);
    }

    private Reply all() {
        Bytes key = words.next();
        Cell set = elements.find(key, Cell.SET, now);
        return reply(members(key, set));
    }

    private Reply sample() {
        Bytes key = words.next();
        Cell set = elements.find(key, Cell.SET, now);
        boolean isMany = words.hasMore();
        long count = isMany ? words.integer() : 1;
        if (keys.semantics().checksEdgeArguments()) {
            words.end();
        }
        List<Bytes> chosen = RandomElements.choose(call, key, set, count);
        return isMany
                ? new Reply.Sequence(Elements.bulks(chosen))
                : chosen.isEmpty() ? Reply.NIL : new Reply.Bulk(chosen.getFirst());
    }

    private boolean has(Bytes key, @Nullable Cell set, Bytes member) {
        return set != null && keys.elements().field(key, set, member) != null;
    }

    private List<Bytes> members(Bytes key, @Nullable Cell set) {
        Elements.Collected found = new Elements.Collected(keys.semantics());
        if (set != null) {
            keys.elements().visitFields(key, set, Bytes.EMPTY, (member, _) -> found.add(member));
        }
        return found.items;
    }

    private Reply add(Bytes key, List<Bytes> members) {
        Cell old = elements.find(key, Cell.SET, now);
        return add(key, old == null ? created(key) : old, members);
    }

    /// A set without members.
    private Cell created(Bytes key) {
        return Cell.collection(Cell.SET, keys.newStamp(key, now), 0, Cell.NEVER);
    }

    private Reply add(Bytes key, Cell set, List<Bytes> members) {
        IndexUpdate index = new IndexUpdate(keys, key, set);
        long added = 0;
        for (Bytes member : members) {
            if (keys.elements().field(key, set, member) == null) {
                keys.elements().putField(key, set, member, Bytes.EMPTY);
                index.added(member);
                added++;
            }
        }
        index.save();
        if (added > 0) {
            elements.save(key, set, set.fields() + added);
        }
        return new Reply.Int(added);
    }

    private Reply remove(Bytes key, List<Bytes> members) {
        Cell set = elements.find(key, Cell.SET, now);
        if (set == null) {
            return ZERO;
        }
        IndexUpdate index = new IndexUpdate(keys, key, set);
        long removed = 0;
        for (Bytes member : members) {
            if (has(key, set, member)) {
                keys.elements().removeField(key, set, member);
                index.removed(member);
                removed++;
                elements.checkTaken(removed);
            }
        }
        index.save();
        if (removed > 0) {
            elements.save(key, set, set.fields() - removed);
        }
        return new Reply.Int(removed);
    }

    private Reply move() {
        Bytes from = words.next();
        Bytes to = words.next();
        List<Bytes> member = List.of(words.next());
        Cell source = elements.find(from, Cell.SET, now);
        if (source == null) {
            return ZERO;
        }
        Cell old = elements.find(to, Cell.SET, now);
        if (!has(from, source, member.getFirst())) {
            return ZERO;
        }
        if (!from.equals(to)) {
            Cell target = old == null ? created(to) : old;
            remove(from, member);
            add(to, target, member);
        }
        return ONE;
    }

    private Reply pop() {
        Bytes key = words.next();
        boolean isMany = words.hasMore();
        long count = isMany ? words.count() : 1;
        words.end();
        Cell set = elements.find(key, Cell.SET, now);
        List<Bytes> chosen =
                set != null && count >= set.fields()
                        ? members(key, set)
                        : RandomElements.choose(call, key, set, count);
        if (set != null && chosen.size() == set.fields()) {
            keys.remove(key);
        } else {
            remove(key, chosen);
        }
        return isMany
                ? new Reply.Members(Elements.bulks(chosen))
                : chosen.isEmpty() ? Reply.NIL : new Reply.Bulk(chosen.getFirst());
    }

    private interface MemberVisitor {
        /// Returns whether to continue.
        boolean member(Bytes member);
    }

    private List<Bytes> combine(SetOperation operation, List<Bytes> from) {
        Elements.Collected found = new Elements.Collected(keys.semantics());
        combine(operation, from, found::add);
        return found.items;
    }

    private void combine(SetOperation operation, List<Bytes> from, MemberVisitor visitor) {
        List<@Nullable Cell> sets = new ArrayList<>();
        for (Bytes key : from) {
            sets.add(elements.find(key, Cell.SET, now));
        }
        if (operation == SetOperation.INTERSECTION && keys.semantics().worksOnSmallerSide()) {
            intersect(from, sets, visitor);
            return;
        }
        boolean isUnion = operation == SetOperation.UNION;
        boolean isIntersection = operation == SetOperation.INTERSECTION;
        for (int i = 0; i < (isUnion ? from.size() : 1); i++) {
            int own = i;
            Cell set = sets.get(own);
            if (set == null) {
                continue;
            }
            keys.elements()
                    .visitFields(
                            from.get(own),
                            set,
                            Bytes.EMPTY,
                            (member, _) -> {
                                int others = 0;
                                for (int j = isUnion ? 0 : 1;
                                        j < (isUnion ? own : from.size());
                                        j++) {
                                    others += has(from.get(j), sets.get(j), member) ? 1 : 0;
                                }
                                return others != (isIntersection ? from.size() - 1 : 0)
                                        || visitor.member(member);
                            });
        }
    }

    private void intersect(List<Bytes> from, List<@Nullable Cell> sets, MemberVisitor visitor) {
        record Source(Bytes key, Cell set) {}
        List<Source> sources = new ArrayList<>();
        for (int i = 0; i < from.size(); i++) {
            Cell set = sets.get(i);
            if (set == null) {
                return;
            }
            sources.add(new Source(from.get(i), set));
        }
        sources.sort(Comparator.comparingLong(source -> source.set().fields()));
        Source smallest = sources.removeFirst();
        keys.elements()
                .visitFields(
                        smallest.key(),
                        smallest.set(),
                        Bytes.EMPTY,
                        (member, _) ->
                                !sources.stream()
                                                .allMatch(other ->
                                                        has(other.key(), other.set(), member))
                                        || visitor.member(member));
    }
}
