package dev.quorate.internal.kv.command;

import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.engine.RowOrder;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Answer to [dev.quorate.kv.command.KvQuery.Page] and [KvWrite.Clear]: keys of some vShards, in
/// the order of vShards and bytes, up to a limit.
///
/// @param next vShard in which to continue after `last`; -1 if all keys were visited
/// @param last last key visited; empty unless `next` is a vShard
/// @param searching whether the position of the request's mark was not found yet: continue the
///   search after `last`
/// @param visited number of keys visited, including those that did not match
/// @param keys keys that matched
public record KeyPage(int next, Bytes last, boolean searching, long visited, List<Bytes> keys) {
    private static final int FIELDS = 5;

    /// Number of bits of a mark.
    public static final int MARK_BITS = 43;

    public KeyPage {
        keys = List.copyOf(keys);
    }

    /// A number for a key that identifies it within its vShard; in `[1, 2^43)`, so that it fits
    /// into a cursor with the vShard. Part of cursors, so it must never change.
    public static long mark(Bytes key) {
        // FNV-1a, then the finalizer of SplitMix64
        long hash = 0xcbf29ce484222325L;
        for (int i = 0; i < key.length(); i++) {
            hash = (hash ^ (key.at(i) & 0xff)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 30)) * 0xbf58476d1ce4e5b9L;
        hash = (hash ^ (hash >>> 27)) * 0x94d049bb133111ebL;
        return Math.max(1, (hash ^ (hash >>> 31)) >>> (Long.SIZE - MARK_BITS));
    }

    /// The position after a key: the smallest key that is greater.
    public static Bytes after(Bytes key) {
        return RowOrder.after(key);
    }

    /// This page as a reply.
    public Reply toReply() {
        List<Reply> found = new ArrayList<>(keys.size());
        keys.forEach(key -> found.add(new Reply.Bulk(key)));
        return Reply.list(
                new Reply.Int(next),
                new Reply.Bulk(last),
                new Reply.Int(searching ? 1 : 0),
                new Reply.Int(visited),
                new Reply.Sequence(found));
    }

    /// The page in a reply; null if the reply is an error.
    public static @Nullable KeyPage of(Reply reply) {
        if (reply instanceof Reply.Sequence(List<Reply> fields)
                && fields.size() == FIELDS
                && fields.get(0) instanceof Reply.Int(long next)
                && fields.get(1) instanceof Reply.Bulk(Bytes last)
                && fields.get(2) instanceof Reply.Int(long searching)
                && fields.get(3) instanceof Reply.Int(long visited)
                && fields.get(4) instanceof Reply.Sequence(List<Reply> found)) {
            List<Bytes> keys = new ArrayList<>(found.size());
            for (Reply key : found) {
                keys.add(key instanceof Reply.Bulk(Bytes name) ? name : Bytes.EMPTY);
            }
            return new KeyPage((int) next, last, searching != 0, visited, keys);
        }
        return null;
    }
}
