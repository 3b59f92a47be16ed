package dev.quorate.internal.entity;

import dev.quorate.entity.EntityException;
import dev.quorate.entity.EntityLimits;
import dev.quorate.internal.types.Unicode;
import dev.quorate.types.Bytes;
import java.time.Instant;

/// Enforces the [EntityLimits].
public final class EntityChecks {
    private EntityChecks() {}

    /// Refuses something that is too large.
    public static Bytes require(Bytes encoded, int bytesMax, String what) {
        if (encoded.length() > bytesMax) {
            throw new EntityException(
                    EntityException.Kind.TOO_LARGE,
                    what
                            + " has "
                            + encoded.length()
                            + " bytes, and the limit is "
                            + bytesMax
                            + ": make it smaller, or divide it");
        }
        return encoded;
    }

    /// Refuses a key that is too long, or that UTF-8 would turn into another one.
    public static Bytes requireKey(String key, String what) {
        Bytes encoded = require(Bytes.utf8(key), EntityLimits.KEY_BYTES, what);
        if (!Unicode.isValid(key)) {
            throw new EntityException(
                    EntityException.Kind.UNSTORABLE,
                    what + " has half of a surrogate pair: use valid Unicode");
        }
        return encoded;
    }

    /// Refuses a time that is too far ahead, as milliseconds are when they are taken for seconds.
    public static void requireWithinReach(Instant time, Instant now) {
        if (time.isAfter(now.plus(EntityLimits.DELAY_MAX))) {
            throw new IllegalArgumentException(
                    "the time " + time + " is more than 100 years ahead: check its unit");
        }
    }
}
