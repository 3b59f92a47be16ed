package dev.quorate.internal.json;

import dev.quorate.service.Codec;
import java.util.List;

/// The codec of a command, as a service has it.
final class RequestCodec {
    private static final JsonFormats FORMATS = new JsonFormats(List.of());

    private RequestCodec() {}

    static <T> Codec<T> of(Class<T> type) {
        return FORMATS.codec(
                JsonFormats.Use.REQUEST, FORMATS.typeOf(JsonFormats.Use.REQUEST, type), "a codec");
    }
}
