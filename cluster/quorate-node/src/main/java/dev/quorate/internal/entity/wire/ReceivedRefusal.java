package dev.quorate.internal.entity.wire;

import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.message.Refusal;
import java.util.Optional;
import java.util.stream.Stream;

/// A refusal at the caller. Its reason is decoded only as a class that the caller names.
final class ReceivedRefusal extends Refusal {
    private static final long serialVersionUID = 1L;

    private final transient EntityResult.Refused encoded;
    private final transient EntityFormats formats;

    ReceivedRefusal(EntityResult.Refused encoded, EntityFormats formats) {
        super(
                encoded.kind().equals("String")
                        ? formats.lenient(String.class).<String>decode(encoded.reason())
                        : encoded.kind() + " " + encoded.reason().toUtf8());
        this.encoded = encoded;
        this.formats = formats;
    }

    EntityResult.Refused encoded() {
        return encoded;
    }

    @Override
    public boolean isReplyToCall() {
        return true;
    }

    @Override
    public <T> Optional<T> reason(Class<T> type) {
        return withPermitted(type)
                .filter(one -> one.getSimpleName().equals(encoded.kind()))
                .findFirst()
                .map(kind -> type.cast(formats.lenient(kind).decode(encoded.reason())));
    }

    private static Stream<Class<?>> withPermitted(Class<?> type) {
        Class<?>[] permitted = type.getPermittedSubclasses();
        return permitted == null
                ? Stream.of(type)
                : Stream.concat(
                        Stream.of(type),
                        Stream.of(permitted).flatMap(ReceivedRefusal::withPermitted));
    }
}
