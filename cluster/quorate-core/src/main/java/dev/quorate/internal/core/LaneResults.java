package dev.quorate.internal.core;

import dev.quorate.api.Outcome;
import dev.quorate.api.Outcome.Code;
import dev.quorate.api.Outcome.Retry;
import dev.quorate.api.Outcome.Served;
import dev.quorate.internal.raft.Entry;
import dev.quorate.internal.session.EntryResult;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.SlotSet;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The results of a batch that a state machine has applied on its lane, entry by entry.
final class LaneResults implements Results {
    private final GroupId group;
    private final Iterator<EntryResult> results;
    private @Nullable SlotSet locked;
    private boolean isStale;

    /// @param results of the commands among the entries, in order
    LaneResults(GroupId group, List<EntryResult> results) {
        this.group = group;
        this.results = results.iterator();
    }

    @Override
    public Outcome of(Entry entry) {
        locked = null;
        isStale = false;
        boolean hasResult =
                entry.kind() == Entry.Kind.COMMAND || entry.kind() == Entry.Kind.SESSION_COMMAND;
        if (!hasResult) {
            return written(entry, Served.WRITTEN, Bytes.EMPTY);
        }
        return switch (results.next()) {
            case EntryResult.Value(Bytes result) -> written(entry, Served.WRITTEN, result);
            case EntryResult.Repeated(Bytes result) -> written(entry, Served.REPEATED, result);
            case EntryResult.Moved(String sentence) ->
                    new Outcome.Rejected(
                            Code.CHANGE_UNDER_WAY, Retry.LATER, /* leader= */ null, sentence);
            case EntryResult.Locked(SlotSet slots) -> {
                locked = slots;
                yield new Outcome.Rejected(
                        Code.CHANGE_UNDER_WAY,
                        Retry.LATER,
                        /* leader= */ null,
                        "its slots are locked");
            }
            case EntryResult.Stale() -> {
                isStale = true;
                yield new Outcome.Rejected(
                        Code.CHANGE_UNDER_WAY,
                        Retry.NOW,
                        /* leader= */ null,
                        "its effect is stale");
            }
            case EntryResult.Refused(Code code, String sentence, var cause) ->
                    new Outcome.Rejected(code, Retry.NEVER, /* leader= */ null, sentence, cause);
        };
    }

    @Override
    public @Nullable SlotSet locked() {
        return locked;
    }

    @Override
    public boolean isStale() {
        return isStale;
    }

    private Outcome written(Entry entry, Served served, Bytes result) {
        return new Outcome.Applied(group, entry.position(), entry.stampMicros(), served, result);
    }
}
