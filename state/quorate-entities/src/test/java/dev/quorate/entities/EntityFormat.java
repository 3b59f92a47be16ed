package dev.quorate.entities;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityEvent;
import dev.quorate.entity.EntityException;
import dev.quorate.fuzz.FuzzTarget;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.entity.wire.EventContent;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.service.WatchRequest;
import dev.quorate.message.Write;
import dev.quorate.types.Bytes;
import dev.quorate.types.MalformedBytes;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/// The formats of entities, with a sample of each variant.
enum EntityFormat implements FuzzTarget {
    REQUEST,
    RESULT,
    HEAD,
    NAME,
    EVENT;

    record Add(long amount) implements Write<Long> {}

    private static final Entity<Long> COUNTER =
            Entity.of("counter", 0L).onWrite(Add.class, (_, add) -> add.amount());
    private static final String KEY = "zoë";
    private static final long MICROS = 1_700_000_000_000_001L;
    private static final Bytes REPLY = Bytes.utf8("12");

    /// The encoded samples.
    List<Bytes> samples() {
        return switch (this) {
            case REQUEST ->
                    Stream.of(
                                    call(new Add(7)),
                                    EntityRequest.Call.of(
                                            COUNTER.type(),
                                            KEY,
                                            new Add(7),
                                            new EntityRequest.Once("id", 1_000)),
                                    new EntityRequest.Follow(
                                            "counter", KEY, new WatchRequest(1, 2, 3, true)),
                                    new EntityRequest.Show("counter", KEY, 20),
                                    new EntityRequest.Locate("counter", KEY),
                                    new EntityRequest.Outbox(
                                            "counter",
                                            KEY,
                                            "task.Mail#1",
                                            EntityRequest.Outbox.Action.FAIL,
                                            MICROS,
                                            REPLY))
                            .map(EntityRequest::encode)
                            .toList();
            case RESULT ->
                    Stream.<EntityResult>concat(
                                    Stream.of(
                                            new EntityResult.Value(REPLY),
                                            new EntityResult.Refused(
                                                    "counter", "Full", Bytes.utf8("{}")),
                                            new EntityResult.Unsupported("too old")),
                                    Stream.of(EntityException.Kind.values())
                                            .map(kind ->
                                                    new EntityResult.Failed(
                                                            new EntityException(
                                                                    kind, kind.name()))))
                            .map(EntityResult::encode)
                            .toList();
            case HEAD ->
                    List.of(
                            new EntityHead(Long.MAX_VALUE, 1, List.of(), REPLY).encode(),
                            new EntityHead(
                                            MICROS,
                                            2,
                                            List.of(
                                                    new EntityHead.Part("done", 3, 4, 5),
                                                    new EntityHead.Part("open", 6, 7, 8)),
                                            null)
                                    .encode());
            case NAME ->
                    List.of(
                            EntityName.of("counter", KEY).encode(),
                            EntityName.of("counter", KEY).result("id").encode(),
                            EntityName.of("counter", KEY).inOutbox("task.Mail", "1").encode());
            case EVENT ->
                    List.of(
                            EventContent.written(call(new Add(7)), MICROS, REPLY),
                            EventContent.fired("counter", MICROS));
        };
    }

    private static EntityRequest.Call call(Write<?> message) {
        return EntityRequest.Call.of(COUNTER.type(), KEY, message, null);
    }

    /// Decodes and encodes again; empty for the event of another type.
    Bytes recode(Bytes encoded) {
        return switch (this) {
            case REQUEST -> EntityRequest.decode(encoded).encode();
            case RESULT -> EntityResult.decode(encoded).encode();
            case HEAD -> EntityHead.decode(encoded).encode();
            case NAME -> EntityName.decode(encoded).encode();
            case EVENT ->
                    switch (EventContent.decode(COUNTER.type(), encoded)) {
                        case null -> Bytes.EMPTY;
                        case EntityEvent.TimerFired(Instant time) ->
                                EventContent.fired("counter", micros(time));
                        case EntityEvent.Written(Instant time, var message, var reply) ->
                                EventContent.written(
                                        call(message),
                                        micros(time),
                                        Bytes.utf8(String.valueOf(reply)));
                    };
        };
    }

    private static long micros(Instant time) {
        return time.getEpochSecond() * 1_000_000 + time.getNano() / 1_000;
    }

    /// Texts that are no UTF-8 are repaired, so only the second encoding must be stable.
    @Override
    public String run(byte[] input) {
        Bytes first = recode(Bytes.copyOf(input));
        if (first.isEmpty()) {
            return "skipped";
        }
        FuzzTarget.require(recode(first).equals(first), "its encoding is not stable");
        return "taken";
    }

    @Override
    public List<byte[]> seeds() {
        return samples().stream().map(Bytes::toByteArray).toList();
    }

    /// An event may also have a message that this program does not know or cannot decode.
    @Override
    public boolean refuses(Throwable thrown) {
        return thrown instanceof MalformedBytes
                || (this == EVENT
                        && (thrown instanceof UnknownCommand || thrown instanceof EntityException));
    }

    @Override
    public long allocationMax(int inputBytes) {
        return (1L << 20) + 64L * inputBytes;
    }
}
