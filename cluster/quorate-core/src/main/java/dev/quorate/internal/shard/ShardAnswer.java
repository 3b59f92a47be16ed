package dev.quorate.internal.shard;

import dev.quorate.types.Bytes;
import java.util.List;

/// The answer to a [ShardChange].
public enum ShardAnswer {
    /// Done, now or earlier.
    DONE,
    /// Not yet possible: repeat it later.
    LATER,
    /// The group's state does not allow it: find out how far the move has come.
    REFUSED;

    private static final List<ShardAnswer> ALL = List.of(values());

    /// One byte, as the result of the entry.
    public Bytes encode() {
        return Bytes.wrap(new byte[] {(byte) ALL.indexOf(this)});
    }

    /// Decodes what [#encode()] wrote.
    public static ShardAnswer decode(Bytes result) {
        return ALL.get(result.at(0));
    }
}
