package dev.quorate.internal.kv.type;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.internal.rows.keyspace.Semantics;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What commands on collections have in common: the check of types, the number of elements, and the
/// limits of one command.
public final class Elements {
    /// The reply to a command on a key of another type.
    public static final Reply WRONG_TYPE = Refusals.reply(wrongType());

    /// About the steps for storing an element.
    private static final long STORED_STEPS = 25;

    private final Keyspace keys;

    public Elements(Keyspace keys) {
        this.keys = keys;
    }

    /// The collection of a key; null if there is none.
    ///
    /// @throws RefusedWrite if the key has another type
    public @Nullable Cell find(Bytes key, byte kind, long now) {
        Cell cell = keys.live(key, now);
        if (cell != null && cell.kind() != kind) {
            throw wrongType();
        }
        return cell;
    }

    public static RefusedWrite wrongType() {
        return new RefusedWrite(
                "WRONGTYPE Operation against a key holding the wrong kind of value");
    }

    /// Refuses to write more elements than one command may.
    public void checkMoved(long count) {
        if (count <= Semantics.MOVED_MAX) {
            return;
        }
        if (keys.semantics().honoursCounts()) {
            // before the writes, whose rows stay in memory
            keys.work().checkRoom(count * STORED_STEPS);
        } else {
            throw new LimitExceeded(
                    "ERR this command can move or store at most "
                            + Semantics.MOVED_MAX
                            + " elements");
        }
    }

    /// Called for each element that a command removes. Beyond [Semantics#MOVED_MAX], the limits of
    /// the entry bound its time and memory.
    ///
    /// @param count elements so far
    public void checkTaken(long count) {
        if (count > Semantics.MOVED_MAX && keys.semantics().honoursCounts()) {
            keys.work().check();
        }
    }

    /// Stores the number of elements; a collection without any is removed.
    public void save(Bytes key, Cell cell, long count) {
        if (count == 0) {
            keys.remove(key);
        } else {
            keys.put(key, cell.ofSize(count));
        }
    }

    /// Items of a limited total size.
    public static final class Collected {
        public final List<Bytes> items = new ArrayList<>();
        private final Semantics semantics;
        private long bytes;

        public Collected(Semantics semantics) {
            this.semantics = semantics;
        }

        /// Refuses more items than a reply may have.
        public static void checkCount(long count, Semantics semantics) {
            if (count > 16 * Semantics.MOVED_MAX) {
                throw LimitExceeded.ofReply(semantics.replyBytesMax());
            }
        }

        public boolean add(Bytes item) {
            items.add(item);
            bytes += Reply.HEADER_BYTES + item.length();
            checkCount(items.size(), semantics);
            if (bytes > semantics.replyBytesMax()) {
                throw LimitExceeded.ofReply(semantics.replyBytesMax());
            }
            return true;
        }

        /// For elements that the command will write.
        public boolean addMoved(Elements limits, Bytes item) {
            limits.checkMoved(items.size() + 1L);
            if (bytes + Reply.HEADER_BYTES + item.length() > semantics.replyBytesMax()) {
                throw new LimitExceeded(
                        "ERR this command can move or store at most "
                                + semantics.replyBytesMax()
                                + " bytes");
            }
            return add(item);
        }

        /// For elements that have a value besides their name.
        public boolean addMoved(Elements limits, Bytes name, Bytes value) {
            bytes += value.length();
            return addMoved(limits, name);
        }

        public Reply reply() {
            return new Reply.Sequence(bulks(items));
        }
    }

    public static List<Reply> bulks(List<Bytes> items) {
        List<Reply> bulks = new ArrayList<>(items.size());
        items.forEach(item -> bulks.add(new Reply.Bulk(item)));
        return bulks;
    }
}
