package dev.quorate.app;

import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.config.SettingKey;
import dev.quorate.node.health.HostFacts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/// The certificates and security settings of a node's listeners, for the list of problems.
/// Thread-safe.
final class ListenerSecurity {
    private static final List<SettingKey> REDIS_FILES =
            List.of(SettingKey.REDIS_TLS_CERT, SettingKey.REDIS_TLS_CLIENT_CA);
    private static final List<SettingKey> ADMIN_FILES =
            List.of(SettingKey.ADMIN_CERTIFICATE, SettingKey.ADMIN_CLIENT_CA);

    private final QuorateConfig config;
    private final boolean hasRedis;
    private final Map<String, HostFacts.Expiry> ends = new ConcurrentSkipListMap<>();

    ListenerSecurity(QuorateConfig config, boolean hasRedis) {
        this.config = config;
        this.hasRedis = hasRedis;
        ADMIN_FILES.forEach(this::read);
    }

    /// The ends of the certificates in use. Only the Redis listeners load changed files.
    List<HostFacts.Expiry> certificates() {
        if (hasRedis) {
            REDIS_FILES.forEach(this::read);
        }
        return List.copyOf(ends.values());
    }

    private void read(SettingKey setting) {
        if (config.text(setting).isEmpty()) {
            return;
        }
        try (InputStream in =
                Files.newInputStream(config.directory().resolve(config.text(setting)))) {
            Comparator<HostFacts.Expiry> byEnd =
                    Comparator.comparingLong(HostFacts.Expiry::endSeconds);
            // a chain ends with its first certificate to expire, a list of CAs with its last
            CertificateFactory.getInstance("X.509").generateCertificates(in).stream()
                    .map(one -> HostFacts.Expiry.of(setting.key(), (X509Certificate) one))
                    .min(setting.key().endsWith("-ca") ? byEnd.reversed() : byEnd)
                    .ifPresent(end -> ends.put(setting.key(), end));
        } catch (IOException | CertificateException _) {
            // the listener keeps the earlier certificate, too, and logs the cause
        }
    }

    /// Whether each protection is set. Never its value, which may differ, or lead to a secret.
    List<HostFacts.Guard> guards() {
        Stream<SettingKey> redis =
                Stream.concat(REDIS_FILES.stream(), Stream.of(SettingKey.REDIS_PASSWORD_FILE));
        List<HostFacts.Guard> guards = new ArrayList<>();
        Stream.concat(hasRedis ? redis : Stream.empty(), ADMIN_FILES.stream())
                .forEach(setting ->
                        guards.add(
                                new HostFacts.Guard(
                                        setting.key(),
                                        config.text(setting).isEmpty() ? "not set" : "set")));
        if (hasRedis) {
            guards.add(
                    new HostFacts.Guard(
                            SettingKey.REDIS_UNCONFIRMED_USERS.key(),
                            config.text(SettingKey.REDIS_UNCONFIRMED_USERS)));
        }
        return guards;
    }
}
