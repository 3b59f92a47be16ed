package dev.quorate.internal.kv.type;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.types.ClusterVersion.V2;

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
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.internal.rows.keyspace.Semantics;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes commands on lists. Each element has its own row, named by its position, so that changes
/// at both ends cost one row.
public final class Lists {
    private static final boolean HEAD = true;
    private static final boolean TAIL = false;

    private static final CommandFamily<CallHandler<Lists>> LIST =
            new CommandFamily<>(CommandGroup.LIST);

    /// The definitions of these commands.
    public static final List<CommandDefinition<CallHandler<Lists>>> COMMANDS =
            List.of(
                    LIST.write("blmove", 6)
                            .keys(1, 2)
                            .blocks(Blocking.ON_SOURCE)
                            .reply(ReplySize.ONE_VALUE)
                            .since(V2)
                            .emits(Lists::moveEvent)
                            .doc(
                                    "6.2.0",
                                    "O(1)",
                                    "Moves an element of a list to another, or waits for one.")
                            .runs(Lists::moveBetweenEnds),
                    LIST.write("blmpop", -5)
                            .countedKeys(2)
                            .blocks(Blocking.ON_COUNTED_KEYS)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .emits((request, _) -> popEvent(Words.afterCounted(request, 2)))
                            .doc(
                                    "7.0.0",
                                    "O(N)",
                                    "Takes elements from the first list that has some, or waits.")
                            .runs(Lists::popManyAfterTimeout),
                    LIST.write("blpop", -3)
                            .keys(1, -2)
                            .blocks(Blocking.ON_ANY_KEY)
                            .reply(ReplySize.ONE_VALUE)
                            .since(V2)
                            .emits(KeyEvent.LPOP)
                            .doc(
                                    "2.0.0",
                                    "O(N)",
                                    "Takes the first element of a list, or waits for one.")
                            .differs(Differences.WAITING)
                            .runs(lists -> lists.popFirst(HEAD)),
                    LIST.write("brpop", -3)
                            .keys(1, -2)
                            .blocks(Blocking.ON_ANY_KEY)
                            .reply(ReplySize.ONE_VALUE)
                            .since(V2)
                            .emits(KeyEvent.RPOP)
                            .doc(
                                    "2.0.0",
                                    "O(N)",
                                    "Takes the last element of a list, or waits for one.")
                            .differs(Differences.WAITING)
                            .runs(lists -> lists.popFirst(TAIL)),
                    LIST.write("brpoplpush", 4)
                            .keys(1, 2)
                            .blocks(Blocking.ON_SOURCE)
                            .reply(ReplySize.ONE_VALUE)
                            .since(V2)
                            .emits(KeyEvent.fromTo(KeyEvent.RPOP, KeyEvent.LPUSH))
                            .doc(
                                    "2.2.0",
                                    "O(1)",
                                    "Moves the last element of a list to the head of another, or"
                                            + " waits for one.")
                            .runs(Lists::moveTailToHead),
                    LIST.read("lindex", 3)
                            .key(1)
                            .reply(ReplySize.ONE_VALUE)
                            .since(V2)
                            .doc("1.0.0", "O(1)", "Returns an element of a list by its position.")
                            .runs(Lists::index),
                    LIST.write("linsert", 5, DENYOOM)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.LINSERT)
                            .doc("2.2.0", "O(N)", "Inserts an element before or after another.")
                            .differs(Differences.SHIFTING)
                            .runs(Lists::insert),
                    LIST.read("llen", 2, FAST)
                            .key(1)
                            .since(V2)
                            .doc("1.0.0", "O(1)", "Returns the length of a list.")
                            .runs(Lists::length),
                    LIST.write("lmove", 5, DENYOOM)
                            .keys(1, 2)
                            .reply(ReplySize.ONE_VALUE)
                            .since(V2)
                            .emits(Lists::moveEvent)
                            .doc("6.2.0", "O(1)", "Moves an element of a list to another.")
                            .runs(Lists::moveBetweenEnds),
                    LIST.write("lmpop", -4)
                            .countedKeys(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .emits((request, _) -> popEvent(Words.afterCounted(request, 1)))
                            .doc(
                                    "7.0.0",
                                    "O(N)",
                                    "Takes elements from the first list that has some.")
                            .runs(Lists::popMany),
                    LIST.write("lpop", -2, FAST)
                            .key(1)
                            .reply(ReplySize.ONE_OR_COUNT)
                            .since(V2)
                            .emits(KeyEvent.LPOP)
                            .doc("1.0.0", "O(N)", "Takes elements from the head of a list.")
                            .runs(lists -> lists.pop(HEAD)),
                    LIST.read("lpos", -3)
                            .key(1)
                            .reply(ReplySize.ONE_VALUE)
                            .since(V2)
                            .doc("6.0.6", "O(N)", "Finds the positions of an element in a list.")
                            .runs(Lists::positions),
                    LIST.write("lpush", -3, DENYOOM, FAST)
                            .key(1)
                            .onlyWrites()
                            .since(V2)
                            .emits(KeyEvent.LPUSH)
                            .doc("1.0.0", "O(N)", "Adds elements at the head of a list.")
                            .runs(lists -> lists.push(HEAD, /* mayCreate= */ true)),
                    LIST.write("lpushx", -3, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.LPUSH)
                            .doc(
                                    "2.2.0",
                                    "O(N)",
                                    "Adds elements at the head of a list that exists.")
                            .runs(lists -> lists.push(HEAD, /* mayCreate= */ false)),
                    LIST.read("lrange", 4)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("1.0.0", "O(N)", "Returns a part of a list.")
                            .runs(Lists::range),
                    LIST.write("lrem", 4)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.LREM)
                            .doc("1.0.0", "O(N)", "Removes elements that are equal to another.")
                            .differs(Differences.SHIFTING)
                            .runs(Lists::remove),
                    LIST.write("lset", 4, DENYOOM)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.LSET)
                            .doc("1.0.0", "O(1)", "Replaces an element of a list.")
                            .runs(Lists::set),
                    LIST.write("ltrim", 4)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.LTRIM)
                            .doc("1.0.0", "O(N)", "Removes all but a part of a list.")
                            .differs(Differences.REMOVING)
                            .runs(Lists::trim),
                    LIST.write("rpop", -2, FAST)
                            .key(1)
                            .reply(ReplySize.ONE_OR_COUNT)
                            .since(V2)
                            .emits(KeyEvent.RPOP)
                            .doc("1.0.0", "O(N)", "Takes elements from the end of a list.")
                            .runs(lists -> lists.pop(TAIL)),
                    LIST.write("rpoplpush", 3, DENYOOM)
                            .keys(1, 2)
                            .reply(ReplySize.ONE_VALUE)
                            .since(V2)
                            .emits(KeyEvent.fromTo(KeyEvent.RPOP, KeyEvent.LPUSH))
                            .doc(
                                    "1.2.0",
                                    "O(1)",
                                    "Moves the last element of a list to the head of another.")
                            .runs(Lists::moveTailToHead),
                    LIST.write("rpush", -3, DENYOOM, FAST)
                            .key(1)
                            .onlyWrites()
                            .since(V2)
                            .emits(KeyEvent.RPUSH)
                            .doc("1.0.0", "O(N)", "Adds elements at the end of a list.")
                            .runs(lists -> lists.push(TAIL, /* mayCreate= */ true)),
                    LIST.write("rpushx", -3, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.RPUSH)
                            .doc("2.2.0", "O(N)", "Adds elements at the end of a list that exists.")
                            .runs(lists -> lists.push(TAIL, /* mayCreate= */ false)));

    private static final Reply ZERO = new Reply.Int(0);

    private final Keyspace keys;
    private final Words words;
    private final long now;
    private final Elements elements;

    public Lists(Invocation call) {
        this.keys = call.keys();
        this.words = call.words();
        this.now = call.now();
        this.elements = new Elements(keys);
    }

    private Reply length() {
        Bytes key = words.next();
        Cell list = elements.find(key, Cell.LIST, now);
        return new Reply.Int(list == null ? 0 : list.fields());
    }

    private Reply index() {
        Bytes key = words.next();
        Cell list = elements.find(key, Cell.LIST, now);
        long position = words.integer();
        Bytes value = list == null ? null : at(key, list, position);
        return value == null ? Reply.NIL : new Reply.Bulk(value);
    }

    private Reply range() {
        Bytes key = words.next();
        Cell list = elements.find(key, Cell.LIST, now);
        long first = words.integer();
        long last = words.integer();
        Elements.Collected found = new Elements.Collected(keys.semantics());
        if (list != null) {
            Span span = Span.of(first, last, list.fields());
            visit(key, list, span.first(), span.count(), found::add);
        }
        return found.reply();
    }

    private Reply popManyAfterTimeout() {
        words.next();
        return popMany();
    }

    private Reply moveBetweenEnds() {
        return move(words.next(), words.next(), isHead(words), isHead(words));
    }

    private Reply moveTailToHead() {
        return move(words.next(), words.next(), false, true);
    }

    private static KeyEvent moveEvent(List<Bytes> request, Bytes key) {
        if (request.get(1).equals(key)) {
            return popEvent(request.get(3));
        }
        return CommandSpec.lower(request.get(4)).equals("left") ? KeyEvent.LPUSH : KeyEvent.RPUSH;
    }

    private static KeyEvent popEvent(Bytes end) {
        return CommandSpec.lower(end).equals("left") ? KeyEvent.LPOP : KeyEvent.RPOP;
    }

    /// A part of a list.
    private record Span(long first, long count) {
        /// @param last inclusive; negative positions count from the end
        static Span of(long first, long last, long size) {
            long from = Math.max(0, first < 0 ? size + first : first);
            long to = Math.min(size - 1, last < 0 ? size + last : last);
            return new Span(from, Math.max(0, to - from + 1));
        }
    }

    private interface ElementVisitor {
        boolean element(Bytes value);
    }

    private void visit(Bytes key, Cell list, long from, long count, ElementVisitor visitor) {
        if (count <= 0) {
            return;
        }
        long[] left = {count};
        keys.elements()
                .visitFields(
                        key,
                        list,
                        Cell.listElement(list.first() + from),
                        (_, value) -> visitor.element(value) && --left[0] > 0);
    }

    private @Nullable Bytes at(Bytes key, Cell list, long position) {
        long index = position < 0 ? list.fields() + position : position;
        return index < 0 || index >= list.fields()
                ? null
                : keys.elements().field(key, list, Cell.listElement(list.first() + index));
    }

    private Reply push(boolean atHead, boolean mayCreate) {
        Bytes key = words.next();
        Cell list = elements.find(key, Cell.LIST, now);
        return list == null && !mayCreate
                ? ZERO
                : new Reply.Int(push(key, list, words.rest(), atHead).fields());
    }

    private Cell push(Bytes key, @Nullable Cell old, List<Bytes> values, boolean atHead) {
        Cell list = old == null ? Cell.list(keys.newStamp(key, now), 0, 0, Cell.NEVER) : old;
        long first = list.first();
        long size = list.fields();
        for (Bytes value : values) {
            first -= atHead ? 1 : 0;
            keys.elements()
                    .putField(key, list, Cell.listElement(atHead ? first : first + size), value);
            size++;
        }
        Cell changed = Cell.list(list.stamp(), size, first, list.expiryMicros());
        keys.put(key, changed);
        return changed;
    }

    /// Replaces a key of any type by a list; it is removed if there are no elements.
    void replace(Bytes key, List<Bytes> values) {
        if (values.isEmpty()) {
            keys.remove(key);
            return;
        }
        Cell list = Cell.list(keys.newStamp(key, now), 0, 0, Cell.NEVER);
        keys.remove(key);
        push(key, list, values, false);
    }

    private List<Bytes> take(Bytes key, Cell list, long wanted, boolean atHead) {
        long count = Math.min(wanted, list.fields());
        Elements.Collected taken = new Elements.Collected(keys.semantics());
        for (long i = 0; i < count; i++) {
            long position = list.first() + (atHead ? i : list.fields() - 1 - i);
            Bytes value = keys.elements().field(key, list, Cell.listElement(position));
            if (keys.semantics().honoursCounts()) {
                taken.add(value == null ? Bytes.EMPTY : value);
            } else {
                taken.addMoved(elements, value == null ? Bytes.EMPTY : value);
            }
        }
        for (long i = 0; i < count; i++) {
            keys.elements()
                    .removeField(
                            key,
                            list,
                            Cell.listElement(list.first() + (atHead ? i : list.fields() - 1 - i)));
            elements.checkTaken(i);
        }
        if (count > 0 || !keys.semantics().watchesLikeRedis()) {
            shrink(key, list, atHead ? count : 0, list.fields() - count);
        }
        return taken.items;
    }

    private void shrink(Bytes key, Cell list, long removedAtHead, long size) {
        if (size == 0) {
            keys.remove(key);
        } else {
            long first = list.first() + removedAtHead;
            keys.put(key, Cell.list(list.stamp(), size, first, list.expiryMicros()));
        }
    }

    private Reply pop(boolean atHead) {
        Bytes key = words.next();
        boolean isMany = words.hasMore();
        long count = isMany ? words.count() : 1;
        if (words.hasMore()) {
            throw new RefusedWrite(
                            "ERR wrong number of arguments for '"
                                    + (atHead ? "lpop" : "rpop")
                                    + "' command")
                    .formerly("ERR syntax error");
        }
        Cell list = elements.find(key, Cell.LIST, now);
        if (list == null) {
            return isMany ? new Reply.NoSequence() : Reply.NIL;
        }
        List<Bytes> taken = take(key, list, count, atHead);
        return isMany
                ? new Reply.Sequence(Elements.bulks(taken))
                : new Reply.Bulk(taken.getFirst());
    }

    /// `BLPOP` and `BRPOP`, without waiting.
    private Reply popFirst(boolean atHead) {
        List<Bytes> rest = words.rest();
        for (Bytes key : rest.subList(0, rest.size() - 1)) {
            Cell list = elements.find(key, Cell.LIST, now);
            if (list != null) {
                Bytes value = take(key, list, 1, atHead).getFirst();
                return Reply.list(new Reply.Bulk(key), new Reply.Bulk(value));
            }
        }
        return new Reply.NoSequence();
    }

    private Reply popMany() {
        List<Bytes> from = words.counted();
        boolean atHead = isHead(words);
        long count = words.lastCount();
        for (Bytes key : from) {
            Cell list = elements.find(key, Cell.LIST, now);
            if (list != null) {
                List<Reply> taken = Elements.bulks(take(key, list, count, atHead));
                return Reply.list(new Reply.Bulk(key), new Reply.Sequence(taken));
            }
        }
        return new Reply.NoSequence();
    }

    private static boolean isHead(Words words) {
        return switch (words.option()) {
            case "left" -> true;
            case "right" -> false;
            default -> throw Words.syntax();
        };
    }

    private Reply move(Bytes from, Bytes to, boolean fromHead, boolean toHead) {
        Cell source = elements.find(from, Cell.LIST, now);
        if (source == null) {
            return Reply.NIL;
        }
        boolean isSame = from.equals(to);
        boolean exists = elements.find(to, Cell.LIST, now) != null;
        // the source may be the target, and become empty
        Cell created =
                exists && !(isSame && source.fields() == 1)
                        ? null
                        : Cell.list(
                                keys.newStamp(to, now),
                                0,
                                0,
                                isSame ? source.expiryMicros() : Cell.NEVER);
        List<Bytes> taken = take(from, source, 1, fromHead);
        Cell target = created == null ? elements.find(to, Cell.LIST, now) : created;
        push(to, target, taken, toHead);
        return new Reply.Bulk(taken.getFirst());
    }

    private Reply set() {
        Bytes key = words.next();
        long position = words.integer();
        Bytes value = words.next();
        Cell list = elements.find(key, Cell.LIST, now);
        if (list == null) {
            return new Reply.Failure("ERR no such key");
        }
        long index = position < 0 ? list.fields() + position : position;
        if (index < 0 || index >= list.fields()) {
            return new Reply.Failure("ERR index out of range");
        }
        keys.elements().putField(key, list, Cell.listElement(list.first() + index), value);
        keys.put(key, list);
        return Reply.OK;
    }

    /// All elements from a position on, if they are few enough to be written again.
    private List<Bytes> part(Bytes key, Cell list, long from, long count) {
        Elements.Collected part = new Elements.Collected(keys.semantics());
        visit(key, list, from, count, value -> part.addMoved(elements, value));
        return part.items;
    }

    private Reply insert() {
        Bytes key = words.next();
        String where = words.option();
        if (!where.equals("before") && !where.equals("after")) {
            throw Words.syntax();
        }
        Bytes pivot = words.next();
        Bytes value = words.next();
        Cell list = elements.find(key, Cell.LIST, now);
        if (list == null) {
            return ZERO;
        }
        long found = find(key, list, pivot);
        if (found < 0) {
            return new Reply.Int(-1);
        }
        long index = where.equals("before") ? found : found + 1;
        long size = list.fields();
        boolean shiftsHead = index < size / 2;
        List<Bytes> shifted =
                shiftsHead ? part(key, list, 0, index) : part(key, list, index, size - index);
        long first = list.first() - (shiftsHead ? 1 : 0);
        long start = shiftsHead ? first : first + index + 1;
        for (int i = 0; i < shifted.size(); i++) {
            keys.elements().putField(key, list, Cell.listElement(start + i), shifted.get(i));
        }
        keys.elements().putField(key, list, Cell.listElement(first + index), value);
        keys.put(key, Cell.list(list.stamp(), size + 1, first, list.expiryMicros()));
        return new Reply.Int(size + 1);
    }

    /// Position of the first equal element; -1 for none.
    private long find(Bytes key, Cell list, Bytes wanted) {
        long[] position = {0};
        boolean[] isFound = {false};
        visit(
                key,
                list,
                0,
                list.fields(),
                value -> {
                    isFound[0] = value.equals(wanted);
                    position[0] += isFound[0] ? 0 : 1;
                    return !isFound[0];
                });
        return isFound[0] ? position[0] : -1;
    }

    private Reply remove() {
        Bytes key = words.next();
        long count = words.integer();
        Bytes wanted = words.next();
        Cell list = elements.find(key, Cell.LIST, now);
        if (list == null) {
            return ZERO;
        }
        if (!keys.semantics().worksOnSmallerSide()) {
            return removeBeforeV4(key, list, count, wanted);
        }
        long most = count == 0 || count == Long.MIN_VALUE ? Long.MAX_VALUE : Math.abs(count);
        return new Reply.Int(new ListRemoval(keys, key, list, count < 0).remove(wanted, most));
    }

    /// `LREM`: the elements behind the first removed one are written again.
    private Reply removeBeforeV4(Bytes key, Cell list, long count, Bytes wanted) {
        long start = count < 0 ? 0 : find(key, list, wanted);
        if (start < 0) {
            return ZERO;
        }
        List<Bytes> kept = new ArrayList<>(part(key, list, start, list.fields() - start));
        long size = kept.size();
        long most = count == 0 ? size : Math.abs(count);
        long removed = 0;
        for (int i = 0; i < size && removed < most; i++) {
            int index = (int) (count < 0 ? size - 1 - i : i);
            if (kept.get(index).equals(wanted)) {
                kept.set(index, REMOVED);
                removed++;
            }
        }
        if (removed > 0) {
            kept.removeIf(element -> isRemoved(element));
            long position = list.first() + start;
            for (Bytes element : kept) {
                keys.elements().putField(key, list, Cell.listElement(position++), element);
            }
            for (long i = 0; i < removed; i++) {
                keys.elements().removeField(key, list, Cell.listElement(position + i));
            }
            shrink(key, list, 0, list.fields() - removed);
        }
        return new Reply.Int(removed);
    }

    /// Marks a removed element; compared by identity, because elements may have any content.
    private static final Bytes REMOVED = Bytes.wrap(new byte[1]);

    @SuppressWarnings("ReferenceEquality")
    private static boolean isRemoved(Bytes element) {
        return element == REMOVED;
    }

    private Reply trim() {
        Bytes key = words.next();
        long first = words.integer();
        long last = words.integer();
        Cell list = elements.find(key, Cell.LIST, now);
        if (list == null) {
            return Reply.OK;
        }
        Span kept = Span.of(first, last, list.fields());
        long removed = list.fields() - kept.count();
        boolean isUnlimited = keys.semantics().honoursCounts();
        if (kept.count() == 0) {
            keys.remove(key);
        } else if (kept.count() < removed
                && (kept.count() <= Semantics.MOVED_MAX || !isUnlimited)) {
            // the others are removed later, like those of a removed list
            List<Bytes> values = part(key, list, kept.first(), kept.count());
            Cell fresh = Cell.list(keys.newStamp(key, now), 0, 0, list.expiryMicros());
            push(key, fresh, values, false);
        } else if (removed > 0 || keys.semantics().watchesLikeRedis()) {
            if (removed > Semantics.MOVED_MAX && !isUnlimited) {
                throw new LimitExceeded(
                        "ERR this command can remove at most " + Semantics.MOVED_MAX + " elements");
            }
            for (long i = 0; i < list.fields(); i++) {
                i = i == kept.first() ? i + kept.count() : i;
                if (i < list.fields()) {
                    keys.elements().removeField(key, list, Cell.listElement(list.first() + i));
                    elements.checkTaken(i < kept.first() ? i : i - kept.count());
                }
            }
            shrink(key, list, kept.first(), kept.count());
        }
        return Reply.OK;
    }

    /// `LPOS key element [RANK rank] [COUNT count] [MAXLEN length]`.
    private Reply positions() {
        Bytes key = words.next();
        Bytes wanted = words.next();
        long rank = 1;
        long count = -1;
        long length = 0;
        while (words.hasMore()) {
            switch (words.option()) {
                case "rank" -> {
                    rank = words.integer();
                    if (rank == 0) {
                        throw new RefusedWrite(
                                "ERR RANK can't be zero: use 1 to start from the first match, 2"
                                    + " from the second ... or use negative to start from the end"
                                    + " of the list");
                    }
                }
                case "count" -> count = words.atLeast(0, "ERR COUNT can't be negative");
                case "maxlen" -> length = words.atLeast(0, "ERR MAXLEN can't be negative");
                default -> throw Words.syntax();
            }
        }
        Cell list = elements.find(key, Cell.LIST, now);
        long most = count < 0 ? 1 : count == 0 ? Long.MAX_VALUE : count;
        List<Reply> found =
                list == null ? List.of() : positions(key, list, wanted, rank, length, most);
        return count >= 0
                ? new Reply.Sequence(found)
                : found.isEmpty() ? Reply.NIL : found.getFirst();
    }

    /// @param length number of elements to compare; 0 for all
    private List<Reply> positions(
            Bytes key, Cell list, Bytes wanted, long rank, long length, long most) {
        List<Reply> found = new ArrayList<>();
        Elements.Collected size = new Elements.Collected(keys.semantics());
        long[] compared = {0};
        long[] skipped = {Math.abs(rank) - 1};
        Keyspace.KeyVisitor visitor =
                (_, element) -> {
                    long index = compared[0]++;
                    if (element.equals(wanted) && skipped[0]-- <= 0) {
                        found.add(new Reply.Int(rank > 0 ? index : list.fields() - 1 - index));
                        size.add(Bytes.EMPTY);
                    }
                    return compared[0] != length && found.size() < most;
                };
        if (rank > 0) {
            keys.elements().visitFields(key, list, Bytes.EMPTY, visitor);
        } else {
            keys.elements().visitFieldsBack(key, list, null, visitor);
        }
        return found;
    }
}
