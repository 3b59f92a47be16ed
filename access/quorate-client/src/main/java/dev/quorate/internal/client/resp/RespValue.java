package dev.quorate.internal.client.resp;

import dev.quorate.changes.FeedBytes;
import java.util.List;

/// A reply of a node. The accessors throw an [IllegalStateException] for another kind of value.
public sealed interface RespValue {
    /// An integer.
    record Int(long value) implements RespValue {}

    /// A string in UTF-8.
    record Text(String value) implements RespValue {}

    /// Any other string, as in the change feed, and each bulk string of a [RespStream#binary]
    /// stream.
    record Binary(FeedBytes value) implements RespValue {}

    /// An array, or the keys and values of a map.
    record Items(List<RespValue> values) implements RespValue {}

    /// A message that is not the reply to the oldest command.
    record Push(List<RespValue> values) implements RespValue {}

    /// An error.
    ///
    /// @param code its first word
    record Failure(String code, String message) implements RespValue {}

    /// No value.
    record Nil() implements RespValue {}

    /// The value of an integer.
    default long number() {
        return as(Int.class).value();
    }

    /// The value of a string.
    default String text() {
        return this instanceof Binary binary ? binary.value().toString() : as(Text.class).value();
    }

    /// The bytes of any string.
    default FeedBytes bytes() {
        return this instanceof Binary binary ? binary.value() : FeedBytes.of(text());
    }

    /// The elements of an array.
    default List<RespValue> items() {
        return as(Items.class).values();
    }

    /// One element of an array.
    default RespValue at(int index) {
        if (index >= items().size()) {
            throw new IllegalStateException("the node's reply has too few elements");
        }
        return items().get(index);
    }

    private <T> T as(Class<T> kind) {
        if (!kind.isInstance(this)) {
            throw new IllegalStateException(
                    "the node's reply is %s, and not %s"
                            .formatted(getClass().getSimpleName(), kind.getSimpleName()));
        }
        return kind.cast(this);
    }

    /// The number of characters in its texts.
    default long textLength() {
        if (this instanceof Items list) {
            return list.items().stream().mapToLong(RespValue::textLength).sum();
        }
        return this instanceof Binary binary
                ? binary.value().toByteArray().length
                : this instanceof Text
                        ? text().length()
                        : this instanceof Failure failure ? failure.message().length() : 0;
    }
}
