package dev.quorate.node;

import dev.quorate.entity.Entity;
import dev.quorate.message.Read;
import dev.quorate.service.Service;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// All groups at one moment, which has each transaction completely or not at all. Only the body's
/// thread may use it, until the body returns.
///
/// A refusal of a service is a [RejectedException] with the code `REFUSED`.
public interface ClusterSnapshot {
    /// Reads one entity. [EntitySet#at] reads all of a type.
    <R extends @Nullable Object> R ask(Entity<?> type, String key, Read<R> message);

    /// Queries one key of a service.
    <C, Q extends @Nullable Object, A extends @Nullable Object> A read(
            Service<C, Q, A> service, String key, Q query);

    /// Queries a service once per group, with the key `""`. Each state then has exactly the keys
    /// that its group owns, so every key counts once, also while it moves.
    ///
    /// This visits every key, and copies the state of a group while its keys move.
    <C, Q extends @Nullable Object, A extends @Nullable Object> List<A> readEach(
            Service<C, Q, A> service, Q query);

    /// Queries every key of a [dev.quorate.service.MovableState].
    <C, Q extends @Nullable Object, A extends @Nullable Object> SortedMap<String, A> readEachKey(
            Service<C, Q, A> service, Q query);

    /// Queries a state machine about one key. A [dev.quorate.api.MaskedReader] gets the key's slot
    /// as its mask.
    byte[] query(byte[] key, byte[] query);

    /// Queries the [dev.quorate.api.MaskedReader] of each group. Every slot is in one mask.
    List<byte[]> queryEach(byte[] query);
}
