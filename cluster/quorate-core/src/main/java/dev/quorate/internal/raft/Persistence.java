package dev.quorate.internal.raft;

import dev.quorate.internal.raft.RaftEffect.Persist;
import dev.quorate.internal.raft.RaftEffect.Send;
import dev.quorate.types.Member;
import java.util.ArrayDeque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Tracks which state is durable and which is being written, and delays messages that depend on it.
///
/// Term and vote are durable before any message that depends on them is sent (Raft paper, figure 2:
/// "updated on stable storage before responding").
final class Persistence {
    private record Delayed(long ticket, Send send) {}

    private final RaftConfig.Limits limits;
    private final Log log;
    private final Durability durability;
    private final ArrayDeque<Delayed> delayed = new ArrayDeque<>();
    private final DiskPace pace = new DiskPace();

    private long lastTicket;
    private long persistedTicket;
    private @Nullable HardState unwritten;
    private long hardStateTicket;
    private long unwrittenFrom;

    Persistence(RaftConfig.Limits limits, Log log) {
        this.limits = limits;
        this.log = log;
        this.durability = new Durability(log.lastIndex());
        this.unwrittenFrom = log.lastIndex() + 1;
    }

    /// The highest index that would survive a crash right now (rule R1).
    long durableIndex() {
        return durability.durableIndex();
    }

    /// Duration of the latest measured write, in nanoseconds.
    long paceNanos() {
        return pace.nanos();
    }

    /// Bytes of entries that have not been handed to the journal.
    long unwrittenBytes() {
        return log.bytesAfter(unwrittenFrom - 1);
    }

    /// Term, vote or promise has changed.
    void changed(HardState hardState) {
        unwritten = hardState;
    }

    /// Entries from `index` on were replaced.
    void truncated(long index) {
        durability.truncated(index);
        unwrittenFrom = Math.min(unwrittenFrom, index);
    }

    /// The position of a snapshot is being written. Entries before it must not be written after it,
    /// and no entry at all unless the log's suffix is kept.
    void boundaryWritten(long index, boolean keepsSuffix) {
        unwrittenFrom = Math.max(unwrittenFrom, (keepsSuffix ? index : log.lastIndex()) + 1);
    }

    /// Adjusts to a log that now begins after a snapshot.
    ///
    /// @param keepsSuffix whether the entries after the snapshot are still in the log
    void snapshotInstalled(long index, boolean keepsSuffix) {
        if (keepsSuffix) {
            durability.reset(Math.max(index, durability.durableIndex()));
            unwrittenFrom = Math.max(unwrittenFrom, index + 1);
        } else {
            durability.reset(index);
            unwrittenFrom = index + 1;
        }
    }

    /// Whether the latest hard state has been handed to the journal. Later writes then become
    /// durable after it, never before.
    boolean hardStateIsWritten() {
        return unwritten == null;
    }

    /// Whether the entries up to `index` have been handed to the journal.
    boolean isWritten(long index) {
        return index < unwrittenFrom;
    }

    /// Assigns a ticket to a write that is not an append. Such a write must not overtake the hard
    /// state: after a restart, the log could end in a term that the hard state does not have.
    /// Messages that wait for the hard state would also wait for the wrong write.
    ///
    /// @return its ticket; the write is durable after [#persisted] with this or a later ticket
    long nextTicket() {
        if (!hardStateIsWritten()) {
            throw new IllegalStateException("the hard state has not been written");
        }
        lastTicket++;
        durability.writing(lastTicket, unwrittenFrom - 1);
        return lastTicket;
    }

    /// Whether all writes up to this one are durable.
    boolean isPersisted(long ticket) {
        return ticket <= persistedTicket;
    }

    /// Whether the latest hard state is durable.
    boolean hardStateIsDurable() {
        return unwritten == null && hardStateTicket <= persistedTicket;
    }

    /// Sends a message once the latest hard state is durable: at the end of this turn if it already
    /// is.
    void sendAfterSync(Member to, RaftMessage message) {
        long ticket = unwritten != null ? lastTicket + 1 : hardStateTicket;
        delayed.add(new Delayed(ticket, new Send(to, message)));
    }

    /// Sends the delayed messages whose write is durable; drops those of an earlier term.
    void release(long term, Effects out) {
        while (!delayed.isEmpty() && delayed.getFirst().ticket() <= persistedTicket) {
            Send send = delayed.removeFirst().send();
            if (send.message().term() == term) {
                out.emit(send);
            }
        }
    }

    void persisted(long nowNanos, long ticket) {
        pace.persisted(ticket, nowNanos);
        persistedTicket = Math.max(persistedTicket, ticket);
        durability.persisted(ticket);
    }

    /// Hands all new state to the journal.
    ///
    /// @return whether a write waits for a credit
    boolean write(long nowNanos, Credits credits, Effects out) {
        while (unwritten != null || unwrittenFrom <= log.lastIndex()) {
            if (durability.inFlight() >= limits.persistsInFlight()) {
                return false; // called again when one of the writes completes
            }
            if (!credits.takeJournal()) {
                return true;
            }
            writeNext(nowNanos, out);
        }
        return false;
    }

    private void writeNext(long nowNanos, Effects out) {
        long ticket = ++lastTicket;
        pace.writing(ticket, nowNanos);
        List<Entry> entries = List.of();
        if (unwrittenFrom <= log.lastIndex()) {
            entries = log.slice(unwrittenFrom, log.lastIndex(), limits.inflightBytes());
            unwrittenFrom += entries.size();
        }
        durability.writing(ticket, unwrittenFrom - 1);
        HardState hardState = unwritten;
        if (hardState != null) {
            unwritten = null;
            hardStateTicket = ticket;
        }
        out.emit(new Persist(ticket, hardState, entries));
    }
}
