package dev.quorate.kv.keyspace;

import dev.quorate.kv.engine.RowSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;

/// Finds the queues and tasks of a group that are due, and remembers which ones the leader has
/// taken (ADR 102). Each type of rows has its own order and quota, so that its backlog delays no
/// other. One lane owns it.
public final class OutboxIndex {
    /// The tickets of one type, and the size of their rows.
    private static final int TICKETS_MAX = 2_048;

    private static final long TICKET_BYTES_MAX = 4 << 20;

    /// Beyond these, only slots with less than a share get tickets, so no sender takes all.
    private static final int COMMON_TICKETS = 1_024;

    private static final long COMMON_BYTES = 1 << 20;
    private static final int SHARE_TICKETS = 32;
    private static final long SHARE_BYTES = 32 << 10;

    private final RowSource stored;
    private final Rows rows;
    private final Map<String, TimerIndex> attempts = new TreeMap<>();
    private final Map<String, Taken> taken = new HashMap<>();

    private int groups = 1;

    private record Share(int tickets, long bytes) {
        static final Share NONE = new Share(0, 0);
    }

    private final class Taken {
        final Map<EntityName, Ticket> tickets = new HashMap<>();
        final Map<Integer, Share> bySlot = new HashMap<>();
        long bytes;

        /// @param sign 1 for a new ticket, -1 for one that has ended
        void count(Ticket ticket, int sign) {
            int slot = ticket.name.slot();
            long added = sign * ticket.bytes();
            Share old = bySlot.getOrDefault(slot, Share.NONE);
            bySlot.put(slot, new Share(old.tickets + sign, old.bytes + added));
            bySlot.remove(slot, Share.NONE);
            bytes += added;
        }

        boolean admits(int slot) {
            Share own = bySlot.getOrDefault(slot, Share.NONE);
            return (tickets.size() < COMMON_TICKETS * groups && bytes < COMMON_BYTES * groups)
                    || (own.tickets < SHARE_TICKETS && own.bytes < SHARE_BYTES);
        }

        boolean hasRoom() {
            return tickets.size() < TICKETS_MAX * groups && bytes < TICKET_BYTES_MAX * groups;
        }
    }

    /// A row that is due. Its holder must try until the row has another time. Thread-safe.
    public static final class Ticket {
        private final EntityName name;
        private final EntityHead head;
        private volatile boolean isObsolete;

        Ticket(EntityName name, EntityHead head) {
            this.name = name;
            this.head = head;
        }

        public EntityName name() {
            return name;
        }

        /// The row when the ticket was taken.
        public EntityHead head() {
            return head;
        }

        /// Whether this replica has applied another time or a removal since, or was closed.
        public boolean isObsolete() {
            return isObsolete;
        }

        private long bytes() {
            return name.name().length() + head.bytes();
        }
    }

    /// @param stored includes unwritten changes
    OutboxIndex(RowSource stored, Rows rows) {
        this.stored = stored;
        this.rows = rows;
    }

    /// The group does the work of so many, and gets that multiple of tickets (rule G11).
    public void share(int count) {
        groups = count;
    }

    /// Reads the stored rows of these types again.
    void load(Set<String> types) {
        attempts.clear();

        for (String type : types) {
            if (type.contains(EntityName.OUTBOX)) {
                var _ = indexOf(type);
            }
        }
    }

    private TimerIndex indexOf(String type) {
        return attempts.computeIfAbsent(type, _ -> new TimerIndex(stored, rows.attempts(type)));
    }

    private Taken takenOf(String type) {
        return taken.computeIfAbsent(type, _ -> new Taken());
    }

    /// A row was stored or removed.
    ///
    /// @return the index of its time
    TimerIndex changed(EntityName name, boolean hasAnotherTime) {

        Taken own = takenOf(name.type());
        Ticket ticket = hasAnotherTime ? own.tickets.remove(name) : null;
        if (ticket != null) {
            ticket.isObsolete = true;
            own.count(ticket, -1);
        }
        return indexOf(name.type());
    }

    private static boolean marksFailures(String type) {
        return type.endsWith(EntityName.OUTBOX + "." + EntityName.FAILING);
    }

    /// A log time before which [#take] finds nothing.
    long firstMicros(IntPredicate isOpen) {
        long first = Cell.NEVER;
        for (Map.Entry<String, TimerIndex> one : attempts.entrySet()) {
            Taken own = takenOf(one.getKey());
            if (!marksFailures(one.getKey()) && own.hasRoom()) {
                first = Math.min(first, one.getValue().firstMicros(isOpen.and(own::admits)));
            }
        }
        return first;
    }

    /// New tickets for the rows that are due, the oldest of each type first.
    List<Ticket> take(long micros, IntPredicate isOpen) {
        List<Ticket> found = new ArrayList<>();
        attempts.forEach((type, index) -> {
            Taken own = takenOf(type);
            while (!marksFailures(type) && own.hasRoom()) {
                TimerIndex.Timer due = index.pass(micros, isOpen.and(own::admits));
                if (due == null) {
                    break;
                }
                EntityName name = EntityName.decode(due.name());
                if (!own.tickets.containsKey(name)) {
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

    /// For each type of senders, the mark of its oldest item that fails.
    public List<EntityName> oldestFailures() {
        List<EntityName> marks = new ArrayList<>(0);
        attempts.forEach((type, index) -> {
            TimerIndex.Timer first = marksFailures(type) ? index.due(Cell.NEVER, _ -> true) : null;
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
