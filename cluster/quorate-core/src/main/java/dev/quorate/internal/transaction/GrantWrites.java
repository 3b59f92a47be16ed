package dev.quorate.internal.transaction;

import dev.quorate.api.StateMachine.Remembered;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.ArrayList;
import java.util.List;

/// What a transaction writes under one grant.
///
/// @param results kept for request ids
public record GrantWrites(List<Bytes> commands, List<Remembered> results) {
    /// Encodes the writes; empty if there are none.
    public Bytes encode() {
        if (commands.isEmpty() && results.isEmpty()) {
            return Bytes.EMPTY;
        }
        BytesWriter out = new BytesWriter().list(commands);
        results.forEach(row -> out.bytes(row.name()).bytes(row.result()));
        return out.finish();
    }

    /// Decodes what [#encode()] wrote.
    public static GrantWrites decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        List<Bytes> commands = in.hasMore() ? in.list() : List.of();
        List<Remembered> results = new ArrayList<>();
        while (in.hasMore()) {
            results.add(new Remembered(in.bytes(), in.bytes()));
        }
        return new GrantWrites(commands, results);
    }
}
