package dev.quorate.internal.kv.type;

import static dev.quorate.internal.listener.request.CommandFlag.DENYOOM;
import static dev.quorate.internal.listener.request.CommandFlag.FAST;
import static dev.quorate.internal.types.ClusterVersion.V2;

import dev.quorate.internal.listener.request.CommandDefinition;
import dev.quorate.internal.listener.request.CommandFamily;
import dev.quorate.internal.listener.request.CommandGroup;
import dev.quorate.internal.listener.request.ReplySize;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.rows.keyspace.Cell;
import dev.quorate.internal.rows.keyspace.FieldOrder;
import dev.quorate.internal.rows.keyspace.IndexUpdate;
import dev.quorate.internal.rows.keyspace.KeyEvent;
import dev.quorate.internal.rows.keyspace.Keyspace;
import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Executes the commands on hashes that have no opcode of their own.
public final class HashCalls {
    private static final CommandFamily<CallHandler<HashCalls>> HASH =
            new CommandFamily<>(CommandGroup.HASH);

    /// The definitions of these commands.
    public static final List<CommandDefinition<CallHandler<HashCalls>>> COMMANDS =
            List.of(
                    HASH.write("hincrbyfloat", 4, DENYOOM, FAST)
                            .key(1)
                            .since(V2)
                            .emits(KeyEvent.HINCRBYFLOAT)
                            .doc("2.6.0", "O(1)", "Adds a number with a fraction to a field.")
                            .differs("Adds decimal numbers exactly, within the range of a double.")
                            .runs(HashCalls::increment),
                    HASH.read("hrandfield", -2)
                            .key(1)
                            .reply(ReplySize.MANY_VALUES)
                            .since(V2)
                            .doc("6.2.0", "O(N)", "Returns random fields of a hash.")
                            .runs(HashCalls::sample));

    private final Keyspace keys;
    private final Words words;
    private final long now;
    private final Invocation call;

    public HashCalls(Invocation call) {
        this.keys = call.keys();
        this.words = call.words();
        this.now = call.now();
        this.call = call;
    }

    private Reply increment() {
        Bytes key = words.next();
        Cell old = new Elements(keys).find(key, Cell.HASH, now);
        Bytes name = words.next();
        Cell hash = old == null ? Cell.hash(keys.newStamp(key, now), 0, Cell.NEVER) : old;
        Bytes present = keys.elements().field(key, hash, name);
        String sum =
                StringParts.sum(
                        present,
                        words.next(),
                        "ERR hash value is not a float",
                        "ERR value is NaN or Infinity");
        keys.elements().putField(key, hash, name, Bytes.utf8(sum));
        IndexUpdate index = new IndexUpdate(keys, key, hash);
        if (present == null) {
            index.added(name);
        }
        index.save();
        keys.put(key, present == null ? FieldOrder.added(hash, name, keys.semantics()) : hash);
        return Reply.text(sum);
    }

    private Reply sample() {
        Bytes key = words.next();
        Cell hash = new Elements(keys).find(key, Cell.HASH, now);
        boolean isMany = words.hasMore();
        long count = isMany ? words.integer() : 1;
        boolean withValues = words.has("withvalues");
        words.end();
        RandomElements.checkCount(count, withValues);
        List<Bytes> chosen = RandomElements.choose(call, key, hash, count);
        if (!isMany) {
            return chosen.isEmpty() ? Reply.NIL : new Reply.Bulk(chosen.getFirst());
        }
        List<Reply> items = new ArrayList<>();
        long bytes = 0;
        for (Bytes name : chosen) {
            items.add(new Reply.Bulk(name));
            Bytes value =
                    hash == null || !withValues ? null : keys.elements().field(key, hash, name);
            if (value != null) {
                items.add(new Reply.Bulk(value));
                bytes += 2 * Reply.HEADER_BYTES + name.length() + value.length();
            }
            // a negative count may repeat a large value many times
            if (bytes > keys.semantics().replyBytesMax() && keys.semantics().honoursCounts()) {
                throw LimitExceeded.ofReply(keys.semantics().replyBytesMax());
            }
        }
        return withValues ? new Reply.Scored(items) : new Reply.Sequence(items);
    }
}
