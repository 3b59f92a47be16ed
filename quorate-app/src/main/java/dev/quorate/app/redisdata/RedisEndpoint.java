package dev.quorate.app.redisdata;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.TextInput;
import dev.quorate.internal.types.SecretText;
import dev.quorate.types.Bytes;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// A server that speaks the Redis protocol, with the credentials for it.
///
/// @param user empty for the default user
/// @param password empty for none
/// @param tls null for plain TCP
public record RedisEndpoint(
        String host, int port, Bytes user, Bytes password, @Nullable SSLContext tls) {
    private static final int DEFAULT_PORT = 6379;
    private static final Pattern URL =
            Pattern.compile(
                    "(?s)(?:redis(?<tls>s)?://)?(?:(?:(?<user>[^:]*):)?(?<secret>.*)@)?"
                            + "(?<host>[\\w.-]+|\\[[\\w:.%]+])(?::(?<port>[0-9]{1,5}))?"
                            + "(?:/(?<database>[0-9]*))?");

    /// The files that belong to an address; each may be missing.
    ///
    /// @param password replaces the one in the URL
    /// @param authority issuers of the server's certificate (PEM); by default those of the JDK
    /// @param certificate of the client (PEM)
    /// @param key of that certificate (PEM, PKCS #8)
    public record Secrets(
            @Nullable Path password,
            @Nullable Path authority,
            @Nullable Path certificate,
            @Nullable Path key) {}

    /// Reads `redis://[[user]:password@]host[:port]`, the same with `rediss://`, or `host:port`.
    /// With a password file, `user@host` names a user; without one it is a password, as for
    /// `redis-cli`.
    ///
    /// @throws CommandFailure if the text or a file is invalid; its message has no password
    public static RedisEndpoint parse(String text, Secrets secrets) throws IOException {
        Matcher url = URL.matcher(text.strip());
        int port = !url.matches() ? 0 : port(url.group("port"));
        if (port < 1 || port > 65_535) {
            throw new CommandFailure(
                    "The address of a Redis port is invalid: use host:port, redis://host:port, or"
                            + " rediss://host:port for TLS.");
        }
        String database = url.group("database");
        if (database != null && !database.matches("0?")) {
            throw new CommandFailure(
                    "All databases are copied, each under its own number: remove /%s from the URL."
                            .formatted(database));
        }
        Bytes user = decode(url.group("user"));
        Bytes password = decode(url.group("secret"));
        if (secrets.password() != null) {
            user = url.group("user") == null ? password : user;
            password = passwordIn(secrets.password());
        }
        boolean isTls = url.group("tls") != null;
        if (!isTls
                && (secrets.authority() != null
                        || secrets.certificate() != null
                        || secrets.key() != null)) {
            throw new CommandFailure(
                    "Certificates need TLS: start the address of %s with rediss://."
                            .formatted(url.group("host")));
        }
        return new RedisEndpoint(
                url.group("host"), port, user, password, isTls ? context(secrets) : null);
    }

    private static int port(@Nullable String digits) {
        return digits == null ? DEFAULT_PORT : Integer.parseInt(digits);
    }

    private static Bytes decode(@Nullable String part) {
        if (part == null) {
            return Bytes.EMPTY;
        }
        // a plus sign is itself, and so is a percent sign that starts no escape
        String escaped = part.replaceAll("%(?!\\p{XDigit}{2})", "%25").replace("+", "%2B");
        // Latin-1 maps each byte to one character, because a password of Redis may be any bytes
        String bytes = new String(escaped.getBytes(UTF_8), ISO_8859_1);
        return Bytes.wrap(URLDecoder.decode(bytes, ISO_8859_1).getBytes(ISO_8859_1));
    }

    /// Reads a password file as a node does.
    private static Bytes passwordIn(Path file) throws IOException {
        String text = TextInput.read(file);
        try {
            return text.isBlank() ? Bytes.EMPTY : Bytes.utf8(SecretText.password(text));
        } catch (IllegalArgumentException ambiguous) {
            throw new CommandFailure(
                    "%s %s. If all of it is the password, put it into the URL, percent-encoded."
                            .formatted(file, ambiguous.getMessage()),
                    ambiguous);
        }
    }

    private static SSLContext context(Secrets secrets) throws IOException {
        if ((secrets.certificate() == null) != (secrets.key() == null)) {
            throw new CommandFailure("A client certificate and its key must be given together.");
        }
        try {
            SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
            if (secrets.authority() != null) {
                builder.trustManager(content(secrets.authority()));
            }
            if (secrets.certificate() != null && secrets.key() != null) {
                builder.keyManager(content(secrets.certificate()), content(secrets.key()));
            }
            return ((JdkSslContext) builder.build()).context();
        } catch (IllegalArgumentException | SSLException e) {
            throw new CommandFailure(
                    "The files for TLS cannot be used: %s They must be PEM, a key in PKCS #8."
                            .formatted(e.getMessage()),
                    e);
        }
    }

    private static InputStream content(Path file) throws IOException {
        return new ByteArrayInputStream(SecretText.activePem(TextInput.read(file)).getBytes(UTF_8));
    }

    /// The address, without the credentials.
    @Override
    public String toString() {
        return host + ":" + port;
    }
}
