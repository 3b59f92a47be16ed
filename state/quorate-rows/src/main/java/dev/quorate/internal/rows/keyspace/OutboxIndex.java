package dev.quorate.internal.rows.keyspace;

import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.types.KeySlot;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;
import java.util.function.IntPredicate;

/// Finds the queues and tasks of a group that are due, and remembers which ones the leader has
/// taken: these are *tickets* (ADR 102).
///
/// Each type of rows has its own order and quota, so that its backlog delays no other. Within a
/// type, each *partition* may take as many tickets as are still free, so there is room for a
/// newcomer (a dynamic threshold, as in the buffers of switches). A partition is a slot or, for a
/// task with a fairness key, the hash of that key (rule M16). One lane owns it.
public final class OutboxIndex {
    /// The tickets of one type, and the size of their rows.
    private static final int TICKETS_MAX = 2_048;

    private static final long TICKET_BYTES_MAX = 4 << 20;

    /// The name of a task with a fairness key ends with this mark and its partition, in hex.
    private static final char KEY_MARK = '@';

    private static final int KEY_DIGITS = 4;

    /// Follows the type in the name of the index of such tasks.
    private static final String BY_KEY = "#by-key";

    private final RowSource stored;
    private final Rows rows;
    private final Map<String, TimerIndex> attempts = new TreeMap<>();
    private final Map<String, Taken> taken = new HashMap<>();
    private int groups = 1;

    /// The log time at which this replica last became the leader.
    private volatile long leadsSinceMicros;

    /// Is replaced whenever vShards open or close, or other rows are loaded.
    private Object ownership = new Object();

    private record Share(int tickets, long bytes) {
        static final Share NONE = new Share(0, 0);
    }

    private final class Taken {
        final Map<EntityName, Ticket> tickets = new HashMap<>();
        final Map<Integer, Share> byPartition = new HashMap<>();

        /// For each partition by key, the first row that was passed because its vShard was closed.
        final Map<Integer, TimerIndex.Timer> skipped = new HashMap<>();

        long bytes;

        /// @param sign 1 for a new ticket, -1 for one that has ended
        void count(Ticket ticket, int sign) {
            int partition = partitionOf(ticket.name);
            long added = sign * ticket.bytes;
            Share old = byPartition.getOrDefault(partition, Share.NONE);
            byPartition.put(partition, new Share(old.tickets + sign, old.bytes + added));
            byPartition.remove(partition, Share.NONE);
            bytes += added;
        }

        boolean admits(Share own) {
            return own.tickets < TICKETS_MAX * groups - tickets.size()
                    && own.bytes < TICKET_BYTES_MAX * groups - bytes;
        }

        boolean hasRoom() {
            return admits(Share.NONE);
        }
    }

    /// A row that is due. Its holder must try until the row has another time. Thread-safe.
    public final class Ticket {
        private final EntityName name;
        private final long bytes;
        private final Object takenUnder = ownership;
        private volatile EntityHead head;
        private volatile boolean isObsolete;

        private Ticket(EntityName name, EntityHead head) {
            this.name = name;
            this.head = head;
            bytes = name.name().length() + head.bytes();
        }

        public EntityName name() {
            return name;
        }

        /// The row as this replica last applied it with the ticket's time.
        public EntityHead head() {
            return head;
        }

        /// Whether this replica has applied another time or a removal since, or was closed.
        public boolean isObsolete() {
            return isObsolete;
        }

        /// Differs between two tickets of a group if a restore may have brought rows in between.
        public Object ownership() {
            return takenUnder;
        }

        /// If the row was due under an earlier leader, the log time at which this replica took
        /// over; otherwise 0.
        public long inheritedMicros() {
            long sinceMicros = leadsSinceMicros;
            return head.timerMicros() < sinceMicros ? sinceMicros : 0;
        }
    }

    /// @param stored includes unwritten changes
    OutboxIndex(RowSource stored, Rows rows) {
        this.stored = stored;
        this.rows = rows;
    }

    /// The end of the name of a task whose fairness key has this hash.
    public static String suffixOfKey(long hash) {
        return KEY_MARK + HexFormat.of().toHexDigits((short) Math.floorMod(hash, KeySlot.COUNT));
    }

    private static boolean isTask(String type) {
        return type.contains(EntityName.OUTBOX + "." + EntityName.TASK);
    }

    private static boolean hasKey(EntityName row) {
        int mark = row.name().length() - KEY_DIGITS - 1;
        return mark >= 0 && row.name().at(mark) == KEY_MARK && isTask(row.type());
    }

    static int partitionOf(EntityName row) {
        int end = row.name().length();
        return hasKey(row)
                ? HexFormat.fromHexDigits(row.name().slice(end - KEY_DIGITS, end).toUtf8())
                : row.slot();
    }

    /// The group does the work of so many, and gets that multiple of tickets (rule G11).
    public void share(int count) {
        groups = count;
    }

    /// This replica leads from this log time on.
    public void beginTerm(long micros) {
        leadsSinceMicros = micros;
    }

    /// Reads the stored rows of these types again.
    void load(Set<String> types) {
        attempts.clear();
        ownership = new Object();
        for (String type : types) {
            if (type.contains(EntityName.OUTBOX)) {
                var _ = indexOf(type);
            }
            if (isTask(type)) {
                var _ = indexOf(type + BY_KEY);
            }
        }
    }

    private TimerIndex indexOf(String index) {
        return attempts.computeIfAbsent(index, _ -> new TimerIndex(stored, rows.attempts(index)));
    }

    private Taken takenOf(String index) {
        return taken.computeIfAbsent(index, _ -> new Taken());
    }

    /// A row was stored or removed.
    ///
    /// @return the index of its time
    TimerIndex changed(EntityName name, EntityHead next, boolean hasAnotherTime) {
        String indexName = hasKey(name) ? name.type() + BY_KEY : name.type();
        TimerIndex index = indexOf(indexName);
        Taken own = takenOf(indexName);
        Ticket ticket = own.tickets.get(name);
        if (ticket != null && hasAnotherTime) {
            own.tickets.remove(name);
            ticket.isObsolete = true;
            own.count(ticket, -1);
            index.resume(partitionOf(name));
        } else if (ticket != null) {
            ticket.head = next;
        }
        return index;
    }

    /// A vShard may have opened, so the rows that were skipped are found again.
    void ownershipChanged() {
        ownership = new Object();
        taken.forEach((index, own) -> {
            own.skipped.values().forEach(indexOf(index)::added);
            own.skipped.clear();
        });
    }

    private static boolean hasKind(String type, String kind) {
        return type.endsWith(kind) && type.endsWith(EntityName.OUTBOX + "." + kind);
    }

    private static boolean hasMarks(String type) {
        return hasKind(type, EntityName.FAILING) || hasKind(type, EntityName.FULL);
    }

    private static IntPredicate partitionsOf(String index, IntPredicate isOpen) {
        return index.endsWith(BY_KEY) ? _ -> true : isOpen;
    }

    /// A log time before which [#take] finds nothing.
    long firstMicros(IntPredicate isOpen) {
        long first = Cell.NEVER;
        for (Map.Entry<String, TimerIndex> one : attempts.entrySet()) {
            if (!hasMarks(one.getKey()) && takenOf(one.getKey()).hasRoom()) {
                first =
                        Math.min(
                                first,
                                one.getValue().firstMicros(partitionsOf(one.getKey(), isOpen)));
            }
        }
        return first;
    }

    /// New tickets for the rows that are due, the oldest of each type first.
    List<Ticket> take(long micros, IntPredicate isOpen) {
        List<Ticket> found = new ArrayList<>();
        attempts.forEach((indexName, index) -> {
            Taken own = takenOf(indexName);
            while (!hasMarks(indexName) && own.hasRoom()) {
                TimerIndex.Timer due = index.due(micros, partitionsOf(indexName, isOpen));
                if (due == null) {
                    break;
                }
                if (!own.admits(own.byPartition.getOrDefault(due.slot(), Share.NONE))) {
                    index.suspend(due.slot()); // until one of its tickets ends
                    continue;
                }
                index.pass(due);
                EntityName name = EntityName.decode(due.name());
                if (!isOpen.test(name.slot())) {
                    own.skipped.merge(
                            due.slot(), due, BinaryOperator.minBy(Comparator.naturalOrder()));
                } else if (!own.tickets.containsKey(name)) {
                    Ticket ticket =
                            new Ticket(name, EntityHead.decode(stored.get(rows.entity(name))));
                    own.tickets.put(name, ticket);
                    own.count(ticket, 1);
                    found.add(ticket);
                }
            }
        });
        return found;
    }

    /// For each type of senders, its oldest mark of a kind.
    ///
    /// @param kind [EntityName#FAILING] or [EntityName#FULL]
    public List<EntityName> oldestMarks(String kind) {
        List<EntityName> marks = new ArrayList<>(0);
        attempts.forEach((type, index) -> {
            TimerIndex.Timer first = hasKind(type, kind) ? index.due(Cell.NEVER, _ -> true) : null;
            if (first != null) {
                marks.add(EntityName.decode(first.name()));
            }
        });
        return marks;
    }

    /// The replica closes, or gets other rows.
    public void abandon() {
        taken.values().forEach(own -> own.tickets.values().forEach(one -> one.isObsolete = true));
        taken.clear();
    }
}
