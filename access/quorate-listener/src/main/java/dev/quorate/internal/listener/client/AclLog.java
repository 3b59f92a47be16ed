package dev.quorate.internal.listener.client;

import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;

/// The latest refused logins and commands of this node's clients, for `ACL LOG`. Thread-safe.
///
/// A repeated refusal is counted, so that a client that tries again and again leaves the others
/// visible.
public final class AclLog {
    private static final int ENTRIES_MAX = 128;
    private static final int NAME_LENGTH_MAX = 256;
    private static final long SAME_MILLIS = Duration.ofMinutes(1).toMillis();

    private record Entry(
            long id,
            RefusedException.Denial denial,
            String context,
            String user,
            String client,
            long count,
            long createdMillis,
            long updatedMillis) {
        boolean isSame(RefusedException.Denial other, String where, String who, long nowMillis) {
            return denial.equals(other)
                    && context.equals(where)
                    && user.equals(who)
                    && nowMillis - updatedMillis < SAME_MILLIS;
        }

        Reply reply(long nowMillis) {
            return Reply.map(
                    Reply.text("count"),
                    new Reply.Int(count),
                    Reply.text("reason"),
                    Reply.text(denial.reason().name().toLowerCase(Locale.ROOT)),
                    Reply.text("context"),
                    Reply.text(context),
                    Reply.text("object"),
                    Reply.text(denial.object()),
                    Reply.text("username"),
                    Reply.text(user),
                    Reply.text("age-seconds"),
                    Reply.text(
                            String.format(Locale.ROOT, "%.3f", (nowMillis - createdMillis) / 1e3)),
                    Reply.text("client-info"),
                    Reply.text(client),
                    Reply.text("entry-id"),
                    new Reply.Int(id),
                    Reply.text("timestamp-created"),
                    new Reply.Int(createdMillis),
                    Reply.text("timestamp-last-updated"),
                    new Reply.Int(updatedMillis));
        }
    }

    private final InstantSource clock;

    /// Newest first.
    private final Deque<Entry> entries = new ArrayDeque<>();

    private long next;

    AclLog(InstantSource clock) {
        this.clock = clock;
    }

    /// Adds a refusal.
    ///
    /// @param user the name that the client has, or wants to have
    public synchronized void add(
            RefusedException.Denial denial, String user, ConnectionContext client) {
        String context =
                client.transaction().isOpen() || client.command().equals("exec")
                        ? "multi"
                        : "toplevel";
        String name = user.substring(0, Math.min(NAME_LENGTH_MAX, user.length()));
        long nowMillis = clock.millis();
        long id = next;
        long count = 1;
        long createdMillis = nowMillis;
        for (Iterator<Entry> known = entries.iterator(); known.hasNext(); ) {
            Entry entry = known.next();
            if (entry.isSame(denial, context, name, nowMillis)) {
                known.remove();
                id = entry.id;
                count += entry.count;
                createdMillis = entry.createdMillis;
                break;
            }
        }
        next += count == 1 ? 1 : 0;
        String described = client.describe(System.nanoTime());
        entries.addFirst(
                new Entry(id, denial, context, name, described, count, createdMillis, nowMillis));
        if (entries.size() > ENTRIES_MAX) {
            entries.removeLast();
        }
    }

    /// The newest entries.
    public synchronized Reply newest(long count) {
        List<Reply> replies = new ArrayList<>();
        for (Entry entry : entries) {
            if (replies.size() < count) {
                replies.add(entry.reply(clock.millis()));
            }
        }
        return new Reply.Sequence(replies);
    }

    public synchronized void clear() {
        entries.clear();
    }
}
