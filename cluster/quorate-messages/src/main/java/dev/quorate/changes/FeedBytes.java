package dev.quorate.changes;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A key or a value in a [ChangeFeed]: any bytes, usually text. Immutable.
public final class FeedBytes {
    private final byte[] content;

    private FeedBytes(byte[] content) {
        this.content = content;
    }

    /// Copies bytes.
    public static FeedBytes of(byte[] content) {
        return new FeedBytes(content.clone());
    }

    /// Encodes a text as UTF-8.
    public static FeedBytes of(String text) {
        return new FeedBytes(text.getBytes(UTF_8));
    }

    /// A copy of the bytes.
    public byte[] toByteArray() {
        return content.clone();
    }

    /// The number of bytes.
    public int length() {
        return content.length;
    }

    /// Whether the bytes are UTF-8, so that [#toString] loses nothing.
    public boolean isText() {
        return Arrays.equals(toString().getBytes(UTF_8), content);
    }

    /// Whether the bytes begin with others.
    public boolean startsWith(FeedBytes prefix) {
        int length = prefix.content.length;
        return length <= content.length
                && Arrays.equals(content, 0, length, prefix.content, 0, length);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FeedBytes bytes && Arrays.equals(content, bytes.content);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(content);
    }

    /// The bytes as UTF-8.
    @Override
    public String toString() {
        return new String(content, UTF_8);
    }
}
