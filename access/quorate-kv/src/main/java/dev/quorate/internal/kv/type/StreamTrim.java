package dev.quorate.internal.kv.type;

import dev.quorate.internal.rows.keyspace.LimitExceeded;
import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.internal.rows.keyspace.Semantics;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The options of `XADD` and `XTRIM` that remove the oldest entries: `MAXLEN | MINID [= | ~]
/// threshold [LIMIT count]`.
final class StreamTrim {
    /// Most entries that are removed with `~` and without `LIMIT`, as in Redis.
    private static final long USUAL_LIMIT = 10_000;

    /// Most entries that one command removes: their rows are about what one log entry may write.
    private static final int REMOVED_MAX = 350_000;

    private static final long NONE = -1;

    private final Semantics semantics;
    private long entriesMax = NONE;
    private @Nullable StreamId idMin;
    private boolean isApproximate;
    private long limit = NONE;

    StreamTrim(Semantics semantics) {
        this.semantics = semantics;
    }

    /// What to remove.
    ///
    /// @param first name of the entry that is the first then; [StreamId#ZERO] if none is left
    /// @param includesNew whether the entry that is being added is removed, too
    record Excess(List<StreamId> ids, StreamId first, boolean includesNew) {}

    /// Reads an option; returns false if the next word is another one.
    boolean read(Words words) {
        if (words.has("maxlen")) {
            readThreshold(words, true);
        } else if (words.has("minid")) {
            readThreshold(words, false);
        } else if (words.has("limit")) {
            limit = words.integerFrom(0, "ERR The LIMIT argument must be >= 0.");
        } else {
            return false;
        }
        return true;
    }

    private void readThreshold(Words words, boolean byLength) {
        if (isWanted()) {
            throw new RefusedWrite(
                            "ERR syntax error, MAXLEN and MINID options at the same time are not"
                                    + " compatible")
                    .formerly("ERR syntax error, MAXLEN and MINID cannot be combined");
        }
        isApproximate = words.has("~");
        if (!isApproximate) {
            words.has("=");
        }
        if (byLength) {
            entriesMax = words.integerFrom(0, "ERR The MAXLEN argument must be >= 0.");
        } else {
            idMin = StreamId.parse(words.next(), 0);
        }
    }

    boolean isWanted() {
        return entriesMax != NONE || idMin != null;
    }

    /// Checks the options together.
    void check() {
        if (limit != NONE && !isApproximate) {
            throw new RefusedWrite(
                            "ERR syntax error, LIMIT cannot be used without "
                                    + (isWanted()
                                            ? "the special ~ option"
                                            : "specifying a trimming strategy"))
                    .formerly("ERR syntax error, LIMIT needs the option ~");
        }
    }

    private long mostRemoved() {
        if (!isApproximate) {
            return Long.MAX_VALUE;
        }
        long wanted = limit == NONE ? USUAL_LIMIT : limit == 0 ? Long.MAX_VALUE : limit;
        return semantics.count(wanted);
    }

    /// Finds the entries to remove, and changes nothing.
    ///
    /// @param added name of the entry that the command adds; null for none
    Excess excess(StreamRows rows, StreamHeader stream, @Nullable StreamId added) {
        long total = stream.entries() + (added == null ? 0 : 1);
        long most = Math.min(mostRemoved(), entriesMax == NONE ? total : total - entriesMax);
        StreamId first = stream.entries() == 0 && added != null ? added : stream.first();
        List<StreamId> removed = new ArrayList<>();
        if (!isWanted() || most <= 0) {
            return new Excess(removed, first, false);
        }
        StreamId[] kept = {null};
        rows.visitEntries(
                stream.entries() == 0 ? StreamId.LAST : stream.first(),
                stream.last(),
                (id, _) -> {
                    if (removed.size() >= most || !isOld(id)) {
                        kept[0] = id;
                        return false;
                    }
                    if (removed.size() == removedMax()) {
                        throw tooMany();
                    }
                    removed.add(id);
                    return true;
                });
        if (kept[0] != null) {
            return new Excess(removed, kept[0], false);
        }
        boolean includesNew = added != null && removed.size() < most && isOld(added);
        return new Excess(
                removed, added == null || includesNew ? StreamId.ZERO : added, includesNew);
    }

    private int removedMax() {
        return isApproximate || semantics.honoursCounts() ? REMOVED_MAX : Semantics.MOVED_MAX;
    }

    private LimitExceeded tooMany() {
        String remedy =
                isApproximate
                        ? "use a smaller LIMIT"
                        : "use ~, which removes some of them each time";
        return new LimitExceeded(
                "ERR this command can remove at most " + removedMax() + " entries: " + remedy);
    }

    private boolean isOld(StreamId id) {
        return idMin == null || idMin.isAfter(id);
    }
}
