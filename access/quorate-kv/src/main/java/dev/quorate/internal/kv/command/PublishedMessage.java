package dev.quorate.internal.kv.command;

import dev.quorate.internal.rows.keyspace.ChangeContent;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;

/// A message in the content of a [dev.quorate.service.Change], whose key is the channel.
///
/// @param isSharded whether it is for subscribers of shard channels
public record PublishedMessage(boolean isSharded, Bytes content) {
    /// Encodes the message.
    public Bytes encode() {
        return new BytesWriter().u8(isSharded ? 1 : 0).bytes(content).finish();
    }

    /// Decodes a message.
    ///
    /// @throws dev.quorate.types.MalformedBytes if the bytes are no message
    public static PublishedMessage of(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        return new PublishedMessage(in.below(2) == 1, in.bytes());
    }

    /// What a replica reports in the place of an encoded message that it does not keep any more.
    public static Bytes placeholder(Bytes encoded) {
        return ChangeContent.placeholder(encoded);
    }

    /// Whether the bytes are a [#placeholder], and no message.
    public static boolean isPlaceholder(Bytes encoded) {
        return encoded.length() == 1;
    }

    /// Whether an encoded message, or its placeholder, is for a shard channel.
    public static boolean isSharded(Bytes encoded) {
        return encoded.at(0) == 1;
    }
}
