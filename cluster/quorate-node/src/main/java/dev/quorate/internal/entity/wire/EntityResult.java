package dev.quorate.internal.entity.wire;

import dev.quorate.entity.EntityException;
import dev.quorate.internal.entity.EntityFormats;
import dev.quorate.message.Refusal;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.MalformedBytes;
import java.util.List;

/// How a message has ended.
public sealed interface EntityResult {
    /// The lowest first byte; those of a [dev.quorate.internal.service.ServiceAnswer] are below it.
    int FIRST_TAG = 0x10;

    /// The handler has returned.
    record Value(Bytes reply) implements EntityResult {}

    /// The handler has thrown a [Refusal].
    ///
    /// @param type the entity type whose formats apply; empty for the standard ones
    /// @param kind the simple name of the reason's class
    record Refused(String type, String kind, Bytes reason) implements EntityResult {
        /// Encodes a refusal.
        ///
        /// @throws EntityException if its reason cannot be stored
        public static Refused of(String type, EntityFormats formats, Refusal refusal) {
            if (refusal instanceof ReceivedRefusal received) {
                return received.encoded();
            }
            // the refusal of a client's call has no class for its reason
            Object reason = refusal.reason(Object.class).orElseGet(refusal::getMessage);
            Class<?> kind = EntityFormats.classOf(reason);
            return new Refused(
                    type, kind.getSimpleName(), formats.lenient(kind).encodeReply(reason));
        }

        /// The refusal for the caller.
        public Refusal toRefusal(EntityFormats formats) {
            return new ReceivedRefusal(this, formats);
        }
    }

    /// The message was undone. Only the kind and the message of the exception are encoded.
    record Failed(EntityException cause) implements EntityResult {}

    /// The program that has got a read lacks its handler, or cannot decode the entity.
    record Unsupported(String sentence) implements EntityResult {}

    /// Encodes the result.
    default Bytes encode() {
        BytesWriter out = new BytesWriter();
        switch (this) {
            case Value(Bytes reply) -> out.u8(FIRST_TAG).bytes(reply);
            case Refused(String type, String kind, Bytes reason) ->
                    out.u8(FIRST_TAG + 1).text(type).text(kind).bytes(reason);
            case Failed(EntityException cause) ->
                    out.u8(FIRST_TAG + 2)
                            .choice(List.of(EntityException.Kind.values()), cause.kind())
                            .text(String.valueOf(cause.getMessage()));
            case Unsupported(String sentence) -> out.u8(FIRST_TAG + 3).text(sentence);
        }
        return out.finish();
    }

    /// Decodes a result.
    ///
    /// @throws MalformedBytes if the bytes are none
    static EntityResult decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        return switch (in.u8() - FIRST_TAG) {
            case 0 -> new Value(in.bytes());
            case 1 -> new Refused(in.text(), in.text(), in.bytes());
            case 2 ->
                    new Failed(
                            new EntityException(
                                    in.choice(List.of(EntityException.Kind.values())), in.text()));
            case 3 -> new Unsupported(in.text());
            default -> throw new MalformedBytes("no result of an entity");
        };
    }
}
