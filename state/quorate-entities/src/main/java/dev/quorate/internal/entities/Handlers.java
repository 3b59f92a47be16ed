package dev.quorate.internal.entities;

import dev.quorate.api.NotYet;
import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityException.Kind;
import dev.quorate.entity.EntityHandle;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.entity.Backfill;
import dev.quorate.internal.entity.EntityType;
import dev.quorate.internal.entity.StoredType;
import dev.quorate.internal.entity.wire.EntityRequest;
import dev.quorate.internal.entity.wire.EntityRequest.Call;
import dev.quorate.internal.entity.wire.EntityResult;
import dev.quorate.internal.node.boundary.HandlerScope;
import dev.quorate.internal.node.call.CallObserver;
import dev.quorate.internal.node.call.HandlerContext;
import dev.quorate.internal.observation.ObservedCall;
import dev.quorate.internal.rows.engine.RowSource;
import dev.quorate.internal.rows.keyspace.EntityHead;
import dev.quorate.internal.rows.keyspace.EntityName;
import dev.quorate.internal.rows.keyspace.Rows;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.message.Refusal;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Calls the application's handlers, and turns their endings into results. Thread-safe.
///
/// @param types by name
/// @param code receives the failures of handlers
/// @param earlySender see [NodeHandlers]
record Handlers(
        Map<String, EntityType> types,
        Supplier<UserCode> code,
        Supplier<HandlerContext> context,
        TaskCatalog tasks,
        TableHost tables,
        BackgroundCheck check,
        AtomicReference<String> earlySender) {
    private static final int KEY_LENGTH_MAX = 100;
    private static final int DETAIL_LENGTH_MAX = 1_000;

    /// Where a handler runs.
    enum Place {
        /// On every replica, before the group's marker. The message of an exception may differ
        /// between JVMs, so it is only logged.
        LOG,
        /// On the leader, for an effect.
        LEADER,
        /// On one replica, where a read may wait for a change.
        REPLICA,
        /// On a copy or a view, which does not change.
        COPY,
        /// On the copy of a transaction that delivers messages. It has no caller that waits for a
        /// version, or reports a failure.
        DELIVERY;

        /// The variant of a format for a handler that runs here.
        StoredType formatOf(StoredType latest) {
            return this == LOG ? latest.inLog() : latest;
        }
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

    /// Names the message of a call, such as `the message Add of entity counter`.
    String whatOf(Call call) {
        EntityType type = types.get(call.type());
        EntityType.Handler handler = type == null ? null : type.handlers().get(call.message());
        return handler == null ? "an unknown message" : handler.messages().what();
    }

    /// The message or task in an entity's outbox.
    ///
    /// @throws UnknownCommand if this program cannot read it
    Object decode(EntityName owner, OutboxEntry entry) {
        return entry.isTask()
                ? tasks.decode(types.get(owner.type()), entry)
                : type(entry.target()).read(of(entry.call()), entry.payload());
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
    ///
    /// @throws UnknownCommand if this program cannot read it; except on the leader, also if it
    ///   cannot read the entity
    EntityResult execute(Call call, ReadHandle handle, Place place) {
        EntityType.Handler handler = of(call);
        if (handler.isWrite() != handle instanceof WriteHandle) {
            throw new UnknownCommand(
                    "the message "
                            + call.message()
                            + " is a read in one program and a write in another");
        }
        String what = handler.messages().what();
        Object message =
                place == Place.LOG
                        ? handler.messages().inLog().decode(call.payload())
                        : handle.type.read(handler, call.payload());
        handle.trace = call.trace();
        EntityResult result;
        try {
            result =
                    run(
                            what,
                            call.message(),
                            handle,
                            place,
                            () -> reply(handler, message, handle, place));
        } catch (UnknownCommand unreadable) {
            check.suspect(handle.name);
            if (place == Place.REPLICA) {
                report("Exception in " + what, handle.name, unreadable(unreadable));
            }
            if (place != Place.LEADER) {
                throw unreadable;
            }
            result = new EntityResult.Failed(unreadable(unreadable));
        }
        // a run on a copy may be discarded, so its caller reports it
        if (result instanceof EntityResult.Failed(EntityException error)
                && error.getCause() != null
                && place != Place.COPY) {
            report("Exception in " + what, handle.name, error);
        }
        return result;
    }

    private static Bytes reply(
            EntityType.Handler handler, Object message, ReadHandle handle, Place place) {
        Object reply = handler.code().apply(handle, message);
        Bytes encoded = place.formatOf(handler.replies()).encodeReply(reply);
        if (handle.replies != null) {
            handle.replies.note(handle, handler, message, reply);
        }
        return encoded;
    }

    /// Executes the handler of a timer.
    ///
    /// @throws UnknownCommand if this program lacks it, or cannot read the entity
    EntityResult fire(WriteHandle handle, Place place) {
        Consumer<EntityHandle<Object>> handler = handle.type.timer();
        if (handler == null) {
            throw new UnknownCommand(
                    "a timer of " + handle.type + " is due, and this node has no handler for it");
        }
        return run(
                "the timer of " + handle.type,
                "timer",
                handle,
                place,
                () -> {
                    handler.accept(handle);
                    return Bytes.EMPTY;
                });
    }

    /// Executes a handler that has no message and no reply.
    ///
    /// @param label takes the place of the message's name in its observation
    EntityResult execute(
            String what,
            String label,
            Consumer<EntityHandle<Object>> handler,
            WriteHandle handle,
            Place place) {
        EntityResult result =
                run(
                        what,
                        label,
                        handle,
                        place,
                        () -> {
                            handler.accept(handle);
                            return Bytes.EMPTY;
                        });
        if (result instanceof EntityResult.Failed(EntityException error)) {
            report("Exception in " + what, handle.name, error);
        }
        return result;
    }

    /// Executes a backfill.
    EntityResult fill(Backfill backfill, WriteHandle handle, Place place) {
        Consumer<EntityHandle<Object>> handler =
                switch (backfill) {
                    case Backfill.OfEntity own -> own.handler();
                    case Backfill.OfJson json -> _ -> handle.repair(json);
                };
        try {
            return execute(
                    "the backfill " + backfill.name() + " of " + handle.type,
                    "backfill",
                    handler,
                    handle,
                    place);
        } catch (UnknownCommand unreadable) {
            return new EntityResult.Failed(unreadable(unreadable));
        }
    }

    /// The failure of a call whose entity this program cannot read (rule E10).
    static EntityException unreadable(UnknownCommand cause) {
        return new EntityException(
                Kind.UNSTORABLE,
                "run a program that can read this entity, repair it with backfillJson or `quorate"
                        + " entity --patch`, or remove it with `quorate entity --delete`: "
                        + shortened(String.valueOf(cause.getMessage())),
                cause);
    }

    /// Whether a failure depends on this program or JVM, so that an idempotency key must not keep
    /// it.
    static boolean isTemporary(EntityResult result) {
        return result instanceof EntityResult.Failed(EntityException error)
                && (error.getCause() instanceof UnknownCommand
                        || error.getCause() instanceof VirtualMachineError
                        || error.getCause() instanceof LinkageError);
    }

    /// Reports a failure to the log and to `health`, with the key.
    void report(String event, EntityName name, RuntimeException error) {
        Throwable cause = error.getCause();
        // the caller's result at apply leaves the message of the cause out
        String detail =
                cause == null
                                || String.valueOf(error.getMessage())
                                        .contains(
                                                Objects.requireNonNullElse(
                                                        messageOf(cause),
                                                        cause.getClass().getName()))
                        ? ""
                        : ": " + UserCode.describe(cause);
        code.get()
                .accept(
                        event,
                        new KeyFailure(
                                keyOf(name) + ": " + error.getMessage() + detail,
                                cause == null ? error : cause));
    }

    private static @Nullable String messageOf(Throwable failure) {
        return UserCode.UNREPORTED.<@Nullable String>call(
                "getMessage", failure::getMessage, _ -> null);
    }

    /// Such as `key ada`.
    static String keyOf(EntityName name) {
        String key = name.name().toUtf8();
        return "key "
                + PrintableText.line(
                        key.length() > KEY_LENGTH_MAX
                                ? key.substring(0, KEY_LENGTH_MAX) + "…"
                                : key);
    }

    private Bytes observed(String label, ReadHandle handle, Place place, Supplier<Bytes> handler) {
        CallObserver observer = context.get().observer();
        var subject =
                new CallObserver.Subject(
                        place == Place.DELIVERY
                                ? ObservedCall.Work.DELIVERY
                                : ObservedCall.Work.HANDLER,
                        handle.name.type(),
                        label,
                        handle.name::key,
                        handle.trace);
        ObservedCall call = handle.isScanned ? ObservedCall.NONE : observer.begin(subject);
        return call.endAfter(() -> {
            try {
                return observer.run(
                        subject,
                        call,
                        handle.waitedNanos,
                        () -> HandlerScope.call(handle.guard::requireNoClusterCall, handler));
            } catch (NotYet later) {
                call.endAs("postponed");
                throw later;
            }
        });
    }

    private EntityResult run(
            String what, String label, ReadHandle handle, Place place, Supplier<Bytes> handler) {
        List<Throwable> thrown = new ArrayList<>(0);
        Bytes reply =
                code.get()
                        .call(
                                what,
                                place == Place.LOG
                                        ? handler
                                        : () -> observed(label, handle, place, handler),
                                failure -> {
                                    thrown.add(failure);
                                    return Bytes.EMPTY;
                                });
        EntityException misuse;
        try {
            misuse = handle.guard.close();
            thrown.forEach(UserCode::requireDeterministic);
        } catch (VirtualMachineError | LinkageError ofJvm) {
            if (place == Place.LOG) {
                throw ofJvm;
            }
            return threw(what, ofJvm, place);
        }
        if (misuse != null) {
            return new EntityResult.Failed(misuse);
        }
        return thrown.isEmpty()
                ? new EntityResult.Value(reply)
                : resultOf(what, handle.type, thrown.getFirst(), place);
    }

    private static EntityResult resultOf(
            String what, EntityType type, Throwable thrown, Place place) {
        return switch (thrown) {
            case Refusal refusal -> refused(type, refusal);
            case NotYet later when place == Place.REPLICA -> throw later;
            case NotYet _ ->
                    new EntityResult.Failed(
                            new EntityException(
                                    Kind.HANDLER_FAILED,
                                    what
                                            + " threw NotYet, but only a read outside of"
                                            + " transactions, snapshots and askEach can wait"));
            case EntityException typed -> new EntityResult.Failed(typed);
            case Throwable other -> threw(what, other, place);
        };
    }

    static EntityResult.Failed threw(String what, Throwable failure, Place place) {
        String text =
                place == Place.LOG
                        ? failure.getClass().getSimpleName()
                                + "; the logs of its replicas have the stack trace"
                        : shortened(UserCode.describe(failure));
        return new EntityResult.Failed(
                new EntityException(
                        Kind.HANDLER_FAILED,
                        "the handler for " + what + " threw " + text,
                        failure));
    }

    static String shortened(String text) {
        return text.substring(0, Math.min(text.length(), DETAIL_LENGTH_MAX));
    }

    private static EntityResult refused(EntityType type, Refusal refusal) {
        try {
            return EntityResult.Refused.of(type.name(), type.formats(), refusal);
        } catch (EntityException unstorable) {
            return new EntityResult.Failed(unstorable);
        }
    }
}
