package dev.quorate.transport;

import dev.quorate.internal.transport.tls.Certificates;
import dev.quorate.internal.types.Checksums;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/// Join token: everything that a new node needs to join, in one string. It contains the cluster,
/// the hashes of its authorities, addresses of enrolment servers, an expiry, and a secret that
/// permits one node to join.
///
/// ```text
/// "qjt1_" + Base64url without padding of
/// u8 1 | u64 u64 cluster | i64 expiry (µs since the epoch) | u8 n | n × 32 bytes of CA hashes
/// | u8 n | n × (u8 length | address in UTF-8) | 32 bytes of secret | u32 CRC32C of all before
/// ```
///
/// Big-endian. Never logged: [#toString] omits the secret.
///
/// @param expiry for information only; the cluster uses the expiry stored in group 0
/// @param authorities SHA-256 of the root certificates that the cluster trusts, 1 to 4
/// @param seeds `host:port` of enrolment servers, 1 to 16
/// @param secret 32 random bytes; the cluster stores only their hash
public record JoinToken(
        ClusterId cluster,
        Instant expiry,
        List<Bytes> authorities,
        List<String> seeds,
        Bytes secret) {
    /// Longest token, in characters.
    public static final int TEXT_LENGTH_MAX = 8192;

    private static final String PREFIX = "qjt1_";
    private static final byte VERSION = 1;
    private static final int HASH_BYTES = 32;
    private static final int AUTHORITIES_MAX = 4;
    private static final int SEEDS_MAX = 16;
    private static final int SEED_BYTES_MAX = 255;

    /// The year 9999, as in certificates (RFC 5280, §4.1.2.5): prevents overflows when an expiry is
    /// converted to microseconds.
    private static final Instant EXPIRY_LIMIT = Instant.parse("9999-12-31T23:59:59Z");

    public JoinToken {
        authorities = List.copyOf(authorities);
        seeds = List.copyOf(seeds);
        expiry = expiry.truncatedTo(ChronoUnit.MICROS);
        require(
                !expiry.isBefore(Instant.EPOCH) && expiry.isBefore(EXPIRY_LIMIT),
                "its expiry is out of range");
        require(secret.length() == HASH_BYTES, "the secret is not 32 bytes long");
        require(
                !authorities.isEmpty() && authorities.size() <= AUTHORITIES_MAX,
                "it contains " + authorities.size() + " authorities");
        require(
                !seeds.isEmpty() && seeds.size() <= SEEDS_MAX,
                "it contains " + seeds.size() + " addresses");
        for (Bytes hash : authorities) {
            require(hash.length() == HASH_BYTES, "a CA hash is not 32 bytes long");
        }
        for (String seed : seeds) {
            int length = seed.getBytes(StandardCharsets.UTF_8).length;
            require(length > 0 && length <= SEED_BYTES_MAX, "an address is empty or too long");
        }
    }

    /// Creates a token with a new secret.
    public static JoinToken create(
            ClusterId cluster, Instant expiry, List<Bytes> authorities, List<String> seeds) {
        byte[] secret = new byte[HASH_BYTES];
        new SecureRandom().nextBytes(secret);
        return new JoinToken(cluster, expiry, authorities, seeds, Bytes.wrap(secret));
    }

    /// Parses the result of [#text]. Any input gives a token or an exception with an explanation.
    ///
    /// @throws IllegalArgumentException if the text is not a join token, or a damaged one
    public static JoinToken parse(String text) {
        String trimmed = text.strip();
        require(trimmed.length() <= TEXT_LENGTH_MAX, "it is too long");
        require(trimmed.startsWith(PREFIX), "it does not begin with " + PREFIX);
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(trimmed.substring(PREFIX.length()));
        } catch (IllegalArgumentException e) {
            throw refuse("it is not Base64");
        }
        require(bytes.length > Integer.BYTES, "it is cut off");
        ByteBuffer in = ByteBuffer.wrap(bytes);
        int checked = bytes.length - Integer.BYTES;
        require(
                in.getInt(checked) == Checksums.crc32c(ByteBuffer.wrap(bytes, 0, checked)),
                "it was cut off or changed when it was copied");
        try {
            JoinToken token = read(in.limit(checked));
            require(!in.hasRemaining(), "it has unexpected content at its end");
            return token;
        } catch (BufferUnderflowException e) {
            throw refuse("it is incomplete");
        }
    }

    private static JoinToken read(ByteBuffer in) {
        require(in.get() == VERSION, "its version is not supported");
        ClusterId cluster = new ClusterId(in.getLong(), in.getLong());
        Instant expiry = Instant.EPOCH.plus(in.getLong(), ChronoUnit.MICROS);
        List<Bytes> authorities = new ArrayList<>();
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            authorities.add(Bytes.read(in, HASH_BYTES));
        }
        List<String> seeds = new ArrayList<>();
        for (int left = Byte.toUnsignedInt(in.get()); left > 0; left--) {
            seeds.add(Bytes.read(in, bounded(in, Byte.toUnsignedInt(in.get()))).toUtf8());
        }
        return new JoinToken(cluster, expiry, authorities, seeds, Bytes.read(in, HASH_BYTES));
    }

    private static int bounded(ByteBuffer in, int length) {
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return length;
    }

    /// The token as text. It permits its holder to join, so protect it like a password.
    public String text() {
        ByteBuffer out = ByteBuffer.allocate(TEXT_LENGTH_MAX);
        out.put(VERSION).putLong(cluster.high()).putLong(cluster.low());
        out.putLong(ChronoUnit.MICROS.between(Instant.EPOCH, expiry));
        out.put((byte) authorities.size());
        authorities.forEach(hash -> hash.writeTo(out));
        out.put((byte) seeds.size());
        for (String seed : seeds) {
            byte[] utf8 = seed.getBytes(StandardCharsets.UTF_8);
            out.put((byte) utf8.length).put(utf8);
        }
        secret.writeTo(out);
        out.putInt(Checksums.crc32c(out.duplicate().flip()));
        byte[] bytes = new byte[out.flip().remaining()];
        out.get(bytes);
        return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    /// SHA-256 of the secret, which the cluster stores.
    public Bytes hash() {
        return hashOf(secret);
    }

    /// SHA-256 of a secret.
    public static Bytes hashOf(Bytes secret) {
        return Checksums.sha256(secret);
    }

    /// Contains everything but the secret.
    @Override
    public String toString() {
        return "JoinToken["
                + Certificates.brief(hash())
                + ", cluster "
                + cluster
                + ", until "
                + expiry
                + ", seeds "
                + seeds
                + "]";
    }

    private static void require(boolean condition, String why) {
        if (!condition) {
            throw refuse(why);
        }
    }

    private static IllegalArgumentException refuse(String why) {
        return new IllegalArgumentException("this is no usable join token: " + why);
    }
}
