package dev.quorate.internal.service;

import dev.quorate.service.Change;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The answer to "what has changed after index i?".
public sealed interface ChangeReport {
    public static @Nullable Change readOptional(BytesReader in) {
        List<Change> one = ChangeReport.read(in);
        return one.isEmpty() ? null : one.getFirst();
    }

    /// All changes after the requested index, up to and including `upTo`. May be empty.
    ///
    /// @param upTo the index to ask with next
    record Changes(List<Change> changes, long upTo) implements ChangeReport {
        public Changes {
            changes = List.copyOf(changes);
        }
    }

    /// Changes after the requested index are not kept any more.
    ///
    /// @param index all changes after this one are kept
    record Compacted(long index) implements ChangeReport {}

    /// Encodes the report.
    default Bytes encode() {
        return switch (this) {
            case Changes(List<Change> changes, long upTo) -> {
                BytesWriter out = new BytesWriter().u8(1).i64(upTo);
                write(changes, out);
                yield out.finish();
            }
            case Compacted(long index) -> new BytesWriter().u8(2).i64(index).finish();
        };
    }

    /// Decodes what [#encode()] wrote.
    ///
    /// @throws MalformedBytes if it is not a report
    static ChangeReport decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        int kind = in.u8();
        long index = in.i64();
        ChangeReport report =
                switch (kind) {
                    case 1 -> new Changes(read(in), index);
                    case 2 -> new Compacted(index);
                    default -> throw new MalformedBytes("a report of kind " + kind);
                };
        in.end();
        return report;
    }

    /// Appends a list of changes.
    static void write(List<Change> changes, BytesWriter out) {
        out.i32(changes.size());
        for (Change change : changes) {
            out.i64(change.index()).i64(change.stampMicros());
            out.bytes(change.key()).bytes(change.content());
        }
    }

    /// Reads what [#write] has appended.
    static List<Change> read(BytesReader in) {
        int count = in.count(8 + 8 + 4 + 4);
        List<Change> changes = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            changes.add(new Change(in.i64(), in.i64(), in.bytes(), in.bytes()));
        }
        return changes;
    }

    public static void writeOptional(@Nullable Change change, BytesWriter out) {
        ChangeReport.write(change == null ? List.of() : List.of(change), out);
    }
}
