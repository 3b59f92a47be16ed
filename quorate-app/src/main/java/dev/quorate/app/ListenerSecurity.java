package dev.quorate.app;

import dev.quorate.internal.admin.http.AdminTlsFiles;
import dev.quorate.internal.admin.http.TlsFilesRefused;
import dev.quorate.internal.listener.client.ListenerOptions;
import dev.quorate.internal.listener.client.SharedPassword;
import dev.quorate.internal.listener.client.TlsFiles;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.internal.node.health.HostFacts;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.coordination.SharedSettings;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The certificates and security settings of a node's listeners, for the list of problems.
/// Thread-safe.
final class ListenerSecurity {
    private static final List<SettingKey> REDIS_FILES =
            List.of(SettingKey.REDIS_TLS_CERT, SettingKey.REDIS_TLS_CLIENT_CA);
    private static final List<SettingKey> ADMIN_FILES =
            List.of(SettingKey.ADMIN_CERTIFICATE, SettingKey.ADMIN_CLIENT_CA);

    private static final String PASSWORD = SettingKey.REDIS_PASSWORD_FILE.key() + "'s password";

    private final QuorateConfig config;
    private final @Nullable ListenerOptions redis;
    private final SharedSettings settings;
    private final Map<String, HostFacts.Expiry> ends = new ConcurrentSkipListMap<>();

    ListenerSecurity(
            QuorateConfig config, @Nullable ListenerOptions redis, SharedSettings settings) {
        this.config = config;
        this.redis = redis;
        this.settings = settings;
        ADMIN_FILES.forEach(this::read);
    }

    /// The ends of the certificates in use. Only the Redis listeners load changed files.
    List<HostFacts.Expiry> certificates() {
        TlsFiles tls = redis == null ? null : redis.tls();
        if (tls != null) {
            put(SettingKey.REDIS_TLS_CERT, tls.chain());
            read(SettingKey.REDIS_TLS_CLIENT_CA);
        }
        return List.copyOf(ends.values());
    }

    /// Files that have changed since the start, and with which the node would not serve after a
    /// restart.
    List<String> unusableFiles() {
        List<String> found = new ArrayList<>();
        TlsFiles tls = redis == null ? null : redis.tls();
        String failure = tls == null ? "" : tls.failure();
        if (!failure.isEmpty()) {
            found.add("replace its TLS files for Redis clients before a restart (" + failure + ")");
        }
        try {
            AdminTlsFiles.check(config.directory(), config.doors().adminTls());
        } catch (TlsFilesRefused refused) {
            found.add(
                    "replace its TLS files for administrators before a restart ("
                            + refused.getMessage()
                            + ")");
        }
        return found;
    }

    private void read(SettingKey setting) {
        if (config.text(setting).isEmpty()) {
            return;
        }
        try (InputStream in =
                Files.newInputStream(config.directory().resolve(config.text(setting)))) {
            put(setting, CertificateFactory.getInstance("X.509").generateCertificates(in));
        } catch (IOException | CertificateException _) {
            // the listener keeps the earlier certificate, too, and logs the cause
        }
    }

    private void put(SettingKey setting, Collection<? extends Certificate> certificates) {
        Comparator<HostFacts.Expiry> byEnd = Comparator.comparingLong(HostFacts.Expiry::endSeconds);
        // a chain ends with its first certificate to expire, a list of CAs with its last
        certificates.stream()
                .map(one -> HostFacts.Expiry.of(setting.key(), (X509Certificate) one))
                .min(setting.key().endsWith("-ca") ? byEnd.reversed() : byEnd)
                .ifPresent(end -> ends.put(setting.key(), end));
    }

    /// Whether each protection is set. Never its value, which may differ, or lead to a secret.
    List<HostFacts.Guard> guards() {
        Stream<SettingKey> ofRedis =
                Stream.concat(REDIS_FILES.stream(), Stream.of(SettingKey.REDIS_PASSWORD_FILE));
        List<HostFacts.Guard> guards = new ArrayList<>();
        Stream.concat(redis != null ? ofRedis : Stream.empty(), ADMIN_FILES.stream())
                .forEach(setting ->
                        guards.add(
                                new HostFacts.Guard(
                                        setting.key(),
                                        config.text(setting).isEmpty() ? "not set" : "set")));
        if (redis != null) {
            SharedPassword.standingOf(redis.password(), settings)
                    .ifPresent(standing -> guards.add(new HostFacts.Guard(PASSWORD, standing)));
            for (SettingKey mode :
                    List.of(SettingKey.REDIS_UNCONFIRMED_USERS, SettingKey.REDIS_PROTECTED_MODE)) {
                guards.add(new HostFacts.Guard(mode.key(), config.text(mode)));
            }
        }
        return guards;
    }
}
