package dev.quorate.node;

import dev.quorate.entity.Entity;
import dev.quorate.internal.types.Unicode;
import dev.quorate.message.Message;
import dev.quorate.service.Service;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// What the body of a transaction reads and writes. Only the body's thread may use it, until the
/// body returns.
///
/// A key that was not declared is locked on first use, which costs one more replicated write.
public interface Transaction {
    /// Executes a message on this transaction's copy of an entity, which has its earlier writes. A
    /// message that is refused or fails changes nothing. If the exception leaves the body, the
    /// whole transaction is undone.
    ///
    /// Only the rows that the handler uses are sent between nodes.
    ///
    /// @throws dev.quorate.message.Refusal if the handler throws it
    /// @throws dev.quorate.entity.EntityException if the message cannot be executed
    <R extends @Nullable Object> R ask(Entity<?> type, String key, Message<R> message);

    /// Applies a command to this transaction's copy of a key.
    ///
    /// A command that throws changes nothing. If the exception leaves the body, the whole
    /// transaction is undone. Exceptions of the service other than refusals are passed on as they
    /// are.
    ///
    /// @throws RejectedException with the code `REFUSED` if the service refuses the command
    /// @throws IllegalArgumentException if its state is not a
    ///   [dev.quorate.service.TransactionalState]
    <C, Q extends @Nullable Object, A extends @Nullable Object> A write(
            Service<C, Q, A> service, String key, C command);

    /// Buffers a command of a [dev.quorate.api.TransactionalStateMachine] until the commit. It must
    /// not refuse. If it names other slots than those that were locked in one entry with that of
    /// `key`, the transaction fails with an [IllegalArgumentException].
    void write(byte[] key, byte[] command);

    /// Like [#write(byte[], byte[])], with a key in UTF-8.
    default void write(String key, byte[] command) {
        write(Unicode.require(key, "a key").getBytes(StandardCharsets.UTF_8), command);
    }

    /// Queries a key; sees the earlier writes of this transaction.
    ///
    /// @throws IllegalStateException if the service throws [dev.quorate.api.NotYet]
    <C, Q extends @Nullable Object, A extends @Nullable Object> A read(
            Service<C, Q, A> service, String key, Q query);

    /// Queries a key of a service whose queries are [Void].
    @SuppressWarnings("NullAway") // the only value of Void is null
    default <C, A extends @Nullable Object> A read(Service<C, Void, A> service, String key) {
        return read(service, key, null);
    }

    /// Queries the locked state of a [dev.quorate.api.TransactionalStateMachine], about the slot of
    /// `key`. It does not see buffered commands.
    ///
    /// Each call is one read of a replica, this node's if it has one.
    byte[] query(byte[] key, byte[] query);

    /// Like [#query(byte[], byte[])], with a key in UTF-8.
    default byte[] query(String key, byte[] query) {
        return query(Unicode.require(key, "a key").getBytes(StandardCharsets.UTF_8), query);
    }
}
