package dev.quorate.internal.entity.wire;

import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.service.WatchRequest;
import dev.quorate.message.Message;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import dev.quorate.types.KeySlot;
import dev.quorate.types.MalformedBytes;
import dev.quorate.types.NodeId;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A log entry or a query about one entity.
public sealed interface EntityRequest {
    /// The first byte; no request of the Redis store has it.
    byte FORMAT = 0x10;

    /// Takes the place of a request's kind, which then follows its [Caller].
    byte CALLER = 7;

    /// The number of kinds.
    int KINDS = 12;

    /// The name of the entity's type.
    String type();

    /// The entity's key.
    String key();

    /// A message.
    ///
    /// @param version of the type that the message needs
    /// @param once null unless the caller has an idempotency key
    /// @param trace see [dev.quorate.internal.observation.TraceText]
    record Call(
            String type,
            String key,
            String message,
            int version,
            Bytes payload,
            @Nullable Once once,
            String trace)
            implements EntityRequest {
        /// A message outside of a trace.
        public Call(
                String type,
                String key,
                String message,
                int version,
                Bytes payload,
                @Nullable Once once) {
            this(type, key, message, version, payload, once, "");
        }

        /// The same message within a trace.
        public Call traced(String context) {
            return context.equals(trace)
                    ? this
                    : new Call(type, key, message, version, payload, once, context);
        }

        /// Encodes a message.
        ///
        /// @throws dev.quorate.entity.EntityException if the type has no handler for it, or
        ///   replicas could not read it
        public static Call of(
                EntityType type, String key, Message<?> message, @Nullable Once once) {
            EntityChecks.requireKey(key, "the key of an entity");
            EntityType.Handler handler = type.handlerOf(message);
            Bytes payload = handler.messages().encodeRequest(message);
            return new Call(
                    type.name(),
                    key,
                    handler.name(),
                    handler.messages().codec().versionOf(message),
                    payload,
                    once);
        }
    }

    /// An idempotency key, and how long its result is kept.
    record Once(String key, long keptMicros) {
        /// The default time.
        public static final Duration KEPT = Duration.ofDays(1);

        /// The longest time.
        public static final Duration KEPT_MAX = Duration.ofDays(3_660);

        /// Checks a caller's key and time.
        public static Once of(String key, Duration kept) {
            if (kept.toSeconds() < 1 || kept.compareTo(KEPT_MAX) > 0) {
                throw new IllegalArgumentException(
                        "a result is kept between a second and ten years: " + kept);
            }
            if (EntityChecks.requireKey(key, "the idempotency key").isEmpty()) {
                throw new IllegalArgumentException("an idempotency key must not be empty");
            }
            return new Once(key, kept.toNanos() / 1_000);
        }
    }

    /// Who has sent a request. It affects only when its handler runs.
    ///
    /// @param id callers with different ids take turns on a lane (rule G1)
    record Caller(long id) {
        /// For requests that name none.
        public static final Caller UNNAMED = new Caller(0);

        /// The code on a node.
        public static Caller of(NodeId node) {
            return new Caller(node.value());
        }
    }

    /// Asks for the events of a key, of all types. The reply is a
    /// [dev.quorate.internal.service.WatchReply].
    record Follow(String type, String key, WatchRequest request) implements EntityRequest {}

    /// Asks for the entity as JSON, with at most so many elements of each collection.
    record Show(String type, String key, int elementsMax) implements EntityRequest {}

    /// Asks for nothing but the position of the log.
    record Locate(String type, String key) implements EntityRequest {}

    /// An operator removes the entity. No handler runs, and the type need not be hosted.
    ///
    /// @param idempotencyKey unless it is empty, only the result that is kept under it is removed
    record Delete(String type, String key, String idempotencyKey) implements EntityRequest {
        /// For the entity itself.
        public Delete(String type, String key) {
            this(type, key, "");
        }
    }

    /// Runs a backfill on the entity, if that exists. The reply is empty.
    record Fill(String type, String key, String backfill) implements EntityRequest {}

    /// An operator applies a JSON Merge Patch to the value; as a query, it is a dry run. The reply
    /// is a [PatchResult].
    ///
    /// @param revision that the value must have; empty for any
    record Patch(String type, String key, String revision, String patch) implements EntityRequest {}

    /// Erases something that an [ErasedKeys] has selected (rule V11). The reply is empty.
    ///
    /// @param type empty for the result of a transaction, whose `key` is its idempotency key
    record Erase(String type, String key, Part part, String id) implements EntityRequest {
        /// The ordinals are encoded: append only.
        public enum Part {
            /// The value, collections, timer, outbox and events.
            ENTITY,
            /// The result that is kept under the idempotency key, or in the scope, `id`.
            RESULT,
            /// The messages in the item `id` of the outbox.
            MESSAGES
        }
    }

    /// Asks the leader to run a transaction in the key's group. It is in no log, and does not leave
    /// the node, which has the body.
    ///
    /// @param number of that body
    record Transact(String key, long number) implements EntityRequest {
        @Override
        public String type() {
            return "transaction";
        }
    }

    /// Changes one item in the entity's outbox. The reply says whether it has.
    ///
    /// @param id see [OutboxItem#id]
    /// @param dueMicros the time that a failing item must still have; otherwise 0
    record Outbox(String type, String key, String id, Action action, long dueMicros, Bytes content)
            implements EntityRequest {
        /// The ordinals are encoded: append only.
        public enum Action {
            /// Removes a task, and applies the encoded [Call] in the content, if there is one.
            FINISH,
            /// Replaces a task by a message with that call.
            STORE,
            /// Ends a task with the encoded [EntityResult.Refused] in the content.
            REFUSE,
            /// Records the failure that the content names, and retries with backoff.
            FAIL,
            /// Records the failure that the content names, without a retry.
            PARK,
            /// Makes an item due.
            RETRY,
            /// Removes a task, an item that is kept aside, or the first message of a queue that
            /// fails.
            DROP,
            /// Records the [Deferral] in the content, and retries within its time.
            DEFER,
            /// Like [#REFUSE], for the refusal of a call that the task has made.
            REFUSE_NESTED,
            /// Records a failure of a task, with the time of its next attempt.
            RESCHEDULE,
            /// Compares and sets the record of a task's attempts.
            LOG_ATTEMPT;
        }

        /// Whether it may run a handler of the entity.
        public boolean runsHandler() {
            return action == Action.REFUSE
                    || action == Action.REFUSE_NESTED
                    || (action == Action.FINISH && !content.isEmpty());
        }
    }

    /// The slot of the entity.
    default int slot() {
        return KeySlot.of(key().getBytes(StandardCharsets.UTF_8));
    }

    /// Encodes the request.
    default Bytes encode() {
        return encode(Caller.UNNAMED);
    }

    /// Encodes the request, with its caller.
    default Bytes encode(Caller caller) {
        BytesWriter out = new BytesWriter().u8(FORMAT).text(key()).text(type());
        if (!caller.equals(Caller.UNNAMED)) {
            out.u8(CALLER).i64(caller.id()).i32(0); // reserved
        }
        switch (this) {
            case Call call -> {
                (call.trace().isEmpty() ? out.u8(0) : out.u8(10).text(call.trace()))
                        .text(call.message())
                        .i32(call.version())
                        .bytes(call.payload());
                if (call.once() instanceof Once(String key, long keptMicros)) {
                    out.text(key).i64(keptMicros);
                }
            }
            case Follow follow -> follow.request().write(out.u8(1));
            case Show show -> out.u8(2).i32(show.elementsMax());
            case Locate _ -> out.u8(3);
            case Delete delete -> {
                out.u8(4);
                if (!delete.idempotencyKey().isEmpty()) {
                    out.text(delete.idempotencyKey());
                }
            }
            case Fill fill -> out.u8(8).text(fill.backfill());
            case Patch patch -> out.u8(9).text(patch.revision()).text(patch.patch());
            case Erase erase ->
                    out.u8(11).choice(List.of(Erase.Part.values()), erase.part()).text(erase.id());
            case Transact transact -> out.u8(6).i64(transact.number());
            case Outbox outbox ->
                    out.u8(5)
                            .text(outbox.id())
                            .choice(List.of(Outbox.Action.values()), outbox.action())
                            .i64(outbox.dueMicros())
                            .bytes(outbox.content());
        }
        return out.finish();
    }

    /// Whether the bytes begin like such a request.
    static boolean isOne(Bytes encoded) {
        return !encoded.isEmpty() && encoded.at(0) == FORMAT;
    }

    /// The slot of a request, without decoding the rest.
    static int slotOf(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        in.u8();
        return KeySlot.of(in.text().getBytes(StandardCharsets.UTF_8));
    }

    /// The caller of a request, without decoding the rest.
    static Caller callerOf(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        in.u8();
        in.bytes();
        in.bytes();
        return in.u8() == CALLER ? new Caller(in.i64()) : Caller.UNNAMED;
    }

    /// Decodes a request.
    ///
    /// @throws MalformedBytes if the bytes are none
    static EntityRequest decode(Bytes encoded) {
        BytesReader in = new BytesReader(encoded);
        if (in.u8() != FORMAT) {
            throw new MalformedBytes("no request of an entity");
        }
        String key = in.text();
        String type = in.text();
        int kind = in.below(KINDS);
        if (kind == CALLER) {
            in.i64();
            in.i32();
            kind = in.below(KINDS);
        }
        EntityRequest request =
                switch (kind) {
                    case 0 -> readCall(type, key, "", in);
                    case 10 -> readCall(type, key, in.text(), in);
                    case 11 ->
                            new Erase(
                                    type, key, in.choice(List.of(Erase.Part.values())), in.text());
                    case 1 -> new Follow(type, key, WatchRequest.read(in));
                    case 2 -> new Show(type, key, in.i32());
                    case 3 -> new Locate(type, key);
                    case 4 -> new Delete(type, key, in.hasMore() ? in.text() : "");
                    case 6 -> new Transact(key, in.i64());
                    case CALLER -> throw new MalformedBytes("a request has two callers");
                    case 8 -> new Fill(type, key, in.text());
                    case 9 -> new Patch(type, key, in.text(), in.text());
                    default ->
                            new Outbox(
                                    type,
                                    key,
                                    in.text(),
                                    in.choice(List.of(Outbox.Action.values())),
                                    in.i64(),
                                    in.bytes());
                };
        in.end();
        return request;
    }

    private static Call readCall(String type, String key, String trace, BytesReader in) {
        return new Call(
                type,
                key,
                in.text(),
                in.i32(),
                in.bytes(),
                in.hasMore() ? new Once(in.text(), in.i64()) : null,
                trace);
    }
}
