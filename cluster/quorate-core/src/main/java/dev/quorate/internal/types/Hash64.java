package dev.quorate.internal.types;

import dev.quorate.types.Bytes;

/// A fast 64-bit hash for the digests by which replicas are compared. It detects accidents, not
/// forgery. Nodes exchange its values, so a change needs a new cluster version.
public final class Hash64 {
    private Hash64() {}

    /// The hash of some bytes.
    public static long of(Bytes bytes) {
        return of(0, bytes);
    }

    /// Continues a hash with some bytes and their length.
    public static long of(long before, Bytes bytes) {
        long hash = of(before, bytes.length());
        int at = 0;
        for (; at + Long.BYTES <= bytes.length(); at += Long.BYTES) {
            hash = of(hash, bytes.longAt(at));
        }
        long rest = 0;
        for (; at < bytes.length(); at++) {
            rest = (rest << 8) | (bytes.at(at) & 0xff);
        }
        return of(hash, rest);
    }

    /// Continues a hash with a number. Uses the finalizer of SplitMix64.
    public static long of(long before, long value) {
        long z = (before + 1) * 0x9E3779B97F4A7C15L + value;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }
}
