package dev.quorate.internal.transaction;

import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.util.List;

/// A message between the leader of a group and the coordinator of one of its grants. It affects
/// only progress, and may be lost.
public record GrantMessage(Kind kind, GrantId grant) {
    /// Length of [#encode()].
    public static final int BYTES = 1 + GrantId.BYTES;

    private static final List<Kind> KINDS = List.of(Kind.values());

    /// The order is part of the format.
    public enum Kind {
        /// An older request waits: return the grant if you still lack another one.
        YIELD,
        /// Do you still run the attempt?
        PROBE,
        /// The coordinator does, or has just committed it.
        RUNNING,
        /// It does not.
        GONE
    }

    /// Encodes the message.
    public Bytes encode() {
        return grant.writeTo(new BytesWriter().choice(KINDS, kind)).finish();
    }

    /// Decodes what [#encode()] wrote.
    public static GrantMessage decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        GrantMessage message = new GrantMessage(in.choice(KINDS), GrantId.read(in));
        in.end();
        return message;
    }
}
