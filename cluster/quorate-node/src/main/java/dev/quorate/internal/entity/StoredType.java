package dev.quorate.internal.entity;

import dev.quorate.api.UnknownCommand;
import dev.quorate.entity.EntityException;
import dev.quorate.internal.boundary.UserCode;
import dev.quorate.internal.json.JsonFormats;
import dev.quorate.internal.json.NumberTooLarge;
import dev.quorate.internal.json.ReadBack;
import dev.quorate.internal.mapping.JsonMapping;
import dev.quorate.internal.service.ExactCodec;
import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.util.ClassUtil;

/// The format of one part of an entity, with typed errors.
///
/// @param what names the part, such as `the value of entity customer`
public record StoredType(String what, Codec<@Nullable Object> codec, int bytesMax) {
    @SuppressWarnings({"unchecked", "NullAway"}) // the signatures of Entity ensure the types
    public static StoredType of(String what, Codec<?> codec, int bytesMax) {
        return new StoredType(what, (Codec<@Nullable Object>) codec, bytesMax);
    }

    /// For values and elements, which another program may have written and this one writes back.
    public StoredType withoutTruncation() {
        return new StoredType(what, ExactCodec.of(codec).withoutTruncation(), bytesMax);
    }

    /// Encodes a value.
    ///
    /// @throws EntityException whose own message is equal on all replicas
    public Bytes encode(@Nullable Object value) {
        try {
            return EntityChecks.require(codec.encode(value), bytesMax, what);
        } catch (RuntimeException failure) {
            throw unstorable(value, failure);
        }
    }

    /// Also checks that it is decoded unchanged.
    public Bytes encodeVerified(@Nullable Object value) {
        return verified(value, encode(value), /* allowsUntyped= */ false);
    }

    /// Encodes a reply, or the reason of a refusal. It is checked only if its type can lose
    /// anything.
    public Bytes encodeReply(@Nullable Object reply) {
        Bytes encoded = encode(reply);
        return reply == null || ExactCodec.of(codec).isLossless()
                ? encoded
                : verified(reply, encoded, /* allowsUntyped= */ true);
    }

    /// An encoded message with all sets and maps sorted, for a digest that must not depend on the
    /// order in which a client has iterated them.
    public Bytes sorted(Bytes encoded) {
        return JsonFormats.sorted(codec, encoded);
    }

    /// The format for handlers that run on every replica, whose results must stay those of the
    /// releases before cluster version 6.
    public StoredType inLog() {
        return new StoredType(
                what, ExactCodec.of(codec).inClusterVersion(ClusterVersion.V5), bytesMax);
    }

    /// Like [#encodeVerified], with the limits of a message that is about to be sent.
    public Bytes encodeRequest(Object message) {
        try {
            return verified(
                    message,
                    EntityChecks.require(
                            ExactCodec.of(codec).encodeRequest(message), bytesMax, what),
                    /* allowsUntyped= */ false);
        } catch (NumberTooLarge tooLarge) {
            throw new EntityException(
                    EntityException.Kind.TOO_LARGE,
                    "in " + what + ", " + tooLarge.getMessage(),
                    tooLarge);
        } catch (RuntimeException failure) {
            throw unstorable(message, failure);
        }
    }

    private Bytes verified(@Nullable Object value, Bytes encoded, boolean allowsUntyped) {
        try {
            String difference =
                    ExactCodec.of(codec)
                            .difference(
                                    value,
                                    Objects.requireNonNull(codec.decode(encoded), "it is null"),
                                    allowsUntyped);
            if (!difference.isEmpty()) {
                throw new EntityException(
                        EntityException.Kind.UNSTORABLE,
                        what + " cannot be stored and read again: " + difference);
            }
            if (!allowsUntyped) {
                ReadBack.trust(codec, encoded);
            }
            return encoded;
        } catch (RuntimeException failure) {
            throw unstorable(value, failure);
        }
    }

    private EntityException unstorable(@Nullable Object value, RuntimeException failure) {
        if (failure instanceof EntityException typed) {
            return typed;
        }
        UserCode.requireDeterministic(ClassUtil.getRootCause(failure));
        return new EntityException(
                EntityException.Kind.UNSTORABLE,
                what + " cannot be stored and read again: " + whyUnstorable(value, failure),
                failure);
    }

    @SuppressWarnings("ReferenceEquality") // the same variant
    private String whyUnstorable(@Nullable Object value, RuntimeException failure) {
        if (value == null) {
            return "it is null";
        }
        String check = "check this " + value.getClass().getSimpleName();
        // in a log, the text must be equal on all replicas, whatever their Jackson and JVM
        return inLog().codec() == codec || failure.getMessage() == null
                ? check + ", and name a sealed type in Entity.of or Sorted.of"
                : check
                        + JsonMapping.placeOf(failure.getCause())
                        + ", which "
                        + failure.getMessage().replaceFirst("(?s)^(.{300}).+", "$1…");
    }

    /// Decodes stored bytes, and checks that they would be written back whole (rule V2).
    ///
    /// @param path of the whole value, such as `value`
    /// @param allowed the paths at which it may differ
    /// @param keepsUnknown whether the caller can keep fields that the classes lack (rule V3)
    /// @throws UnknownCommand if this program cannot, while another one may
    public ReadBack.Result read(
            Bytes stored, String path, Set<String> allowed, boolean keepsUnknown) {
        try {
            return ReadBack.decode(codec, stored, path, allowed, keepsUnknown);
        } catch (RuntimeException failure) {
            throw undecodable(failure);
        }
    }

    /// Decodes a key, a reply, or what a replica replays.
    ///
    /// @throws UnknownCommand if this program cannot, while another one may (rule K4)
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals", "NullAway"}) // as above
    public <T extends @Nullable Object> T decode(Bytes encoded) {
        try {
            return (T) codec.decode(encoded);
        } catch (RuntimeException failure) {
            throw undecodable(failure);
        }
    }

    private UnknownCommand undecodable(RuntimeException failure) {
        UnknownCommand unknown =
                new UnknownCommand(
                        "this program cannot decode " + what + ": " + failure.getMessage());
        unknown.initCause(failure);
        return unknown;
    }
}
