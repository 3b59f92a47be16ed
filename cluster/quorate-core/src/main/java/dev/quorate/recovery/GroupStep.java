package dev.quorate.recovery;

import dev.quorate.internal.raft.Configuration;
import dev.quorate.internal.raft.Entry;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import dev.quorate.types.LogPosition;
import dev.quorate.types.Member;
import java.util.ArrayList;
import java.util.List;

/// The entries that make a surviving replica the only voter of its group.
///
/// They end at fixed positions, so that they are written once, however often this is repeated.
///
/// @param leader the only voter
/// @param isNew whether the replica is created, empty, because none has survived
/// @param configured position of the new configuration; entries without content come before it, so
///   that positions which lost entries may have had are not used again
/// @param command entry after the configuration; empty for none
public record GroupStep(
        GroupId group,
        Member leader,
        boolean isNew,
        LogPosition configured,
        Configuration next,
        Bytes command) {
    /// Position of the last entry.
    public LogPosition end() {
        return command.isEmpty()
                ? configured
                : new LogPosition(configured.term(), configured.index() + 1);
    }

    /// The next entries to write.
    ///
    /// @param last the present end of the log
    /// @param stampMicros log time of that entry
    /// @return at most `most` entries; none if all are there
    public List<Entry> after(LogPosition last, long stampMicros, int most) {
        List<Entry> entries = new ArrayList<>();
        if (last.compareTo(end()) >= 0) {
            return entries;
        }
        for (long index = last.index() + 1; index <= end().index(); index++) {
            if (entries.size() == most) {
                break;
            }
            entries.add(entry(index, stampMicros + index - last.index()));
        }
        return entries;
    }

    private Entry entry(long index, long stampMicros) {
        long term = configured.term();
        if (index < configured.index()) {
            return new Entry(term, index, stampMicros, Entry.Kind.NOOP, Bytes.EMPTY);
        }
        return index == configured.index()
                ? new Entry(term, index, stampMicros, Entry.Kind.CONFIGURATION, next.encode())
                : new Entry(term, index, stampMicros, Entry.Kind.COMMAND, command);
    }
}
