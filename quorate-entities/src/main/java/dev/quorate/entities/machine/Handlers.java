package dev.quorate.entities.machine;

import dev.quorate.api.NotYet;
import dev.quorate.api.UnknownCommand;
import dev.quorate.boundary.UserCode;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityException.Kind;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.EntityType;
import dev.quorate.entity.wire.EntityRequest;
import dev.quorate.entity.wire.EntityRequest.Call;
import dev.quorate.entity.wire.EntityResult;
import dev.quorate.kv.engine.RowSource;
import dev.quorate.kv.keyspace.EntityHead;
import dev.quorate.kv.keyspace.EntityName;
import dev.quorate.kv.keyspace.Rows;
import dev.quorate.message.Refusal;
import dev.quorate.types.Bytes;
import dev.quorate.types.PrintableText;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Calls the application's handlers, and turns their endings into results. Thread-safe.
///
/// @param types by name
/// @param code receives the failures of handlers
record Handlers(Map<String, EntityType> types, Supplier<UserCode> code) {
    private static final int DETAIL_LENGTH_MAX = 1_000;

    /// Where a handler runs.
    enum Place {
        /// On every replica. The message of an exception may differ between JVMs, so it is only
        /// logged.
        LOG,
        /// On one replica, where a read may wait for a change.
        REPLICA,
        /// On a copy or a view, which does not change.
        COPY
    }

    /// @throws UnknownCommand if this program lacks it (rule K8)
    EntityType type(String name) {
        EntityType type = types.get(name);
        if (type == null) {
            throw new UnknownCommand("this node does not host entity " + name);
        }
        return type;
    }

    /// @throws UnknownCommand if this program lacks it
    EntityType.Handler of(Call call) {
        EntityType type = type(call.type());
        EntityType.Handler handler = type.handlers().get(call.message());
        if (handler == null || call.version() > type.version()) {
            throw new UnknownCommand(
                    "the message %s needs a handler of version %d of %s, which this node lacks"
                            .formatted(call.message(), call.version(), type));
        }
        return handler;
    }

    /// Opens an entity for a read.
    ReadHandle open(EntityRequest request, RowSource stored, Rows rows, long micros) {
        EntityName name = EntityName.of(request.type(), request.key());
        return new ReadHandle(
                type(request.type()),
                name,
                EntityHead.decode(stored.get(rows.entity(name))),
                stored,
                rows,
                micros);
    }

    /// Executes a read. A replica whose program is too old for it keeps running.
    static EntityResult unlessUnsupported(Supplier<EntityResult> read) {
        try {
            return read.get();
        } catch (UnknownCommand unknown) {
            return new EntityResult.Unsupported(String.valueOf(unknown.getMessage()));
        }
    }

    /// Executes a message.
    EntityResult execute(Call call, ReadHandle handle, Place place) {
        EntityType.Handler handler = of(call);
        if (handler.isWrite() != handle instanceof WriteHandle) {
            throw new UnknownCommand(
                    "the message "
                            + call.message()
                            + " is a read in one program and a write in another");
        }
        Object message = handler.messages().decode(call.payload());
        return run(
                handler.messages().what(),
                handle,
                place,
                () -> handler.replies().encode(handler.code().apply(handle, message)));
    }

    /// Executes the handler of a timer, and reports it unless it succeeds.
    EntityResult fire(WriteHandle handle) {
        Consumer<EntityHandle<Object>> handler = handle.type.timer();
        if (handler == null) {
            throw new UnknownCommand(
                    "a timer of " + handle.type + " is due, and this node has no handler for it");
        }
        String what = "the timer of " + handle.type;
        EntityResult result =
                run(
                        what,
                        handle,
                        Place.COPY,
                        () -> {
                            handler.accept(handle);
                            return Bytes.EMPTY;
                        });
        Throwable cause =
                switch (result) {
                    case EntityResult.Failed(EntityException error) -> error;
                    case EntityResult.Refused refused -> refused.toRefusal(handle.type.formats());
                    case EntityResult.Value _, EntityResult.Unsupported _ -> null;
                };
        if (cause != null) {
            String key = PrintableText.line(handle.name.name().toUtf8());
            code.get()
                    .accept(
                            "Dropped " + what,
                            new EntityException(
                                    Kind.HANDLER_FAILED,
                                    "key " + key + ": " + cause.getMessage(),
                                    cause));
        }
        return result;
    }

    private EntityResult run(String what, ReadHandle handle, Place place, Supplier<Bytes> handler) {
        List<Throwable> thrown = new ArrayList<>(0);
        Bytes reply =
                code.get()
                        .call(
                                what,
                                handler,
                                failure -> {
                                    thrown.add(failure);
                                    return Bytes.EMPTY;
                                });
        EntityException misuse = handle.guard.close();
        thrown.forEach(UserCode::requireDeterministic);
        if (misuse != null) {
            return failed(what, misuse, place);
        }
        if (thrown.isEmpty()) {
            return new EntityResult.Value(reply);
        }
        return switch (thrown.getFirst()) {
            case Refusal refusal -> refused(what, handle.type, refusal, place);
            case NotYet later when place == Place.REPLICA -> throw later;
            case NotYet _ ->
                    failed(
                            what,
                            new EntityException(
                                    Kind.HANDLER_FAILED,
                                    what
                                            + " threw NotYet, but only a read outside of"
                                            + " transactions, snapshots and askEach can wait"),
                            place);
            case EntityException typed -> failed(what, typed, place);
            case Throwable other ->
                    failed(
                            what,
                            new EntityException(
                                    Kind.HANDLER_FAILED,
                                    "the handler for " + what + " threw " + describe(other, place),
                                    other),
                            place);
        };
    }

    private static String describe(Throwable failure, Place place) {
        if (place == Place.LOG) {
            return failure.getClass().getSimpleName()
                    + "; the logs of its replicas have the stack trace";
        }
        String text = UserCode.describe(failure);
        return text.substring(0, Math.min(text.length(), DETAIL_LENGTH_MAX));
    }

    private EntityResult refused(String what, EntityType type, Refusal refusal, Place place) {
        try {
            return EntityResult.Refused.of(type.name(), type.formats(), refusal);
        } catch (EntityException unstorable) {
            return failed(what, unstorable, place);
        }
    }

    private EntityResult failed(String what, EntityException error, Place place) {
        Throwable cause = error.getCause();
        // a run on a copy may be discarded, so its caller reports it
        if (cause != null && place != Place.COPY) {
            code.get().failed(what, cause);
        }
        return new EntityResult.Failed(error);
    }
}
