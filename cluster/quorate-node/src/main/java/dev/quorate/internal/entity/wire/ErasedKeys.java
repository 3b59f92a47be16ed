package dev.quorate.internal.entity.wire;

import dev.quorate.entity.EntityException;
import dev.quorate.entity.Erased;
import dev.quorate.internal.entity.EntityChecks;
import dev.quorate.query.Formats;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.stream.Stream;

/// The entities that an erasure selects (rule V11).
///
/// @param types empty for all
/// @param text a key, or the beginning of keys
public record ErasedKeys(List<String> types, String text, boolean isPrefix) {
    /// Asks for what a group has of them.
    ///
    /// @param onlyCounts whether it needs no requests, and so has no limit
    public record Search(ErasedKeys keys, boolean onlyCounts) {
        public static final Codec<Search> CODEC =
                Formats.of(
                        (out, search) ->
                                out.list(search.keys.types.stream().map(Bytes::utf8).toList())
                                        .text(search.keys.text)
                                        .u8(search.keys.isPrefix ? 1 : 0)
                                        .u8(search.onlyCounts ? 1 : 0),
                        in ->
                                new Search(
                                        new ErasedKeys(
                                                in.list().stream().map(Bytes::toUtf8).toList(),
                                                in.text(),
                                                in.below(2) == 1),
                                        in.below(2) == 1));
    }

    /// What a search has found.
    ///
    /// @param requests erase it
    /// @param unfinished the first vShard that may have more; [VShardId#COUNT] for none
    public record Found(Erased counts, List<EntityRequest> requests, int unfinished) {
        public static final Codec<Found> CODEC =
                Formats.of(
                        (out, found) ->
                                out.i64(found.counts.entities())
                                        .i64(found.counts.items())
                                        .i64(found.counts.results())
                                        .list(
                                                found.requests.stream()
                                                        .map(EntityRequest::encode)
                                                        .toList())
                                        .i32(found.unfinished),
                        in ->
                                new Found(
                                        new Erased(in.i64(), in.i64(), in.i64()),
                                        in.list().stream().map(EntityRequest::decode).toList(),
                                        in.i32()));

        /// With the part of another group.
        public Found and(Found other) {
            return new Found(
                    counts.plus(other.counts),
                    Stream.concat(requests.stream(), other.requests.stream()).toList(),
                    Math.min(unfinished, other.unfinished));
        }
    }

    /// @throws IllegalArgumentException if it would select all keys
    public ErasedKeys {
        types = List.copyOf(types);
        if (EntityChecks.requireKey(text, isPrefix ? "the prefix" : "the key of an entity")
                        .isEmpty()
                && isPrefix) {
            throw new IllegalArgumentException(
                    "the prefix is empty, which would erase all entities");
        }
    }

    /// The failure of a call whose idempotency key has an erased result.
    public static EntityException resultErased() {
        return new EntityException(
                EntityException.Kind.KEY_REUSED,
                "the first call with this idempotency key has run, and its result was erased with"
                        + " an entity: use a new key");
    }

    /// Whether it selects entities of a type.
    public boolean hasType(String type) {
        return types.isEmpty() || types.contains(type);
    }

    /// Whether it selects an entity.
    public boolean has(String type, String key) {
        return hasType(type) && (isPrefix ? key.startsWith(text) : key.equals(text));
    }
}
