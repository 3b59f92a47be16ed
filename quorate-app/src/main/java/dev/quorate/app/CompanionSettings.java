package dev.quorate.app;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.internal.listener.server.ListenerSettings;
import dev.quorate.internal.node.config.SettingKey;
import dev.quorate.node.config.ConfigRefused;
import dev.quorate.node.config.QuorateConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Finds settings that have no effect without another one.
public final class CompanionSettings {
    private static final List<SettingKey> REDIS =
            List.of(SettingKey.REDIS_LISTEN, SettingKey.REDIS_PLAIN, SettingKey.REDIS_REPLICA);

    private CompanionSettings() {}

    /// Checks that each configured protection is in force.
    ///
    /// @throws CommandFailure if a listener would run without it
    static void requireGuards(QuorateConfig config) {
        try {
            ListenerSettings.requireGuards(config);
        } catch (ConfigRefused refused) {
            throw new CommandFailure(String.valueOf(refused.getMessage()), refused);
        }
        if (isSet(config, SettingKey.ADMIN_LISTEN)) {
            require(config, SettingKey.ADMIN_CERTIFICATE, SettingKey.ADMIN_TLS);
            require(config, SettingKey.ADMIN_KEY, SettingKey.ADMIN_TLS);
            require(config, SettingKey.ADMIN_CLIENT_CA, SettingKey.ADMIN_TLS);
        }
    }

    private static void require(QuorateConfig config, SettingKey guard, SettingKey companion) {
        if (isSet(config, guard) && !isSet(config, companion)) {
            String sentence =
                    "%s protects nothing without %s: clients would connect without TLS. Set both, or neither."
                            .formatted(guard.key(), companion.key());
            throw new CommandFailure(sentence, new ConfigRefused(sentence));
        }
    }

    /// A warning for each other setting without effect.
    public static List<String> warnings(QuorateConfig config) {
        List<String> warnings = new ArrayList<>();
        for (SettingKey setting : SettingKey.values()) {
            List<SettingKey> needed = needsOneOf(setting);
            if (isSet(config, setting) && !needed.isEmpty() && !isAnySet(config, needed)) {
                warnings.add(
                        "%s has no effect without %s"
                                .formatted(
                                        setting.key(),
                                        needed.stream()
                                                .map(SettingKey::key)
                                                .collect(Collectors.joining(" or "))));
            }
        }
        if (isSet(config, SettingKey.LINKS_UDP_PAYLOAD)
                && config.links().transport().equals("tcp")) {
            warnings.add("links.udp-payload has no effect while links.transport is tcp");
        }
        return warnings;
    }

    private static List<SettingKey> needsOneOf(SettingKey setting) {
        if (setting == SettingKey.TRACING_RATIO || setting == SettingKey.TRACING_HEADERS_FILE) {
            return List.of(SettingKey.TRACING_ENDPOINT);
        }
        if (setting == SettingKey.REDIS_SENTINEL_NAME) {
            return List.of(SettingKey.REDIS_PLAIN);
        }
        return switch (setting.section()) {
            case "redis", "tracing" -> REDIS;
            case "admin" -> List.of(SettingKey.ADMIN_LISTEN, SettingKey.ADMIN_TLS);
            case "links", "enrol", "certificates" -> List.of(SettingKey.LINKS_LISTEN);
            default -> List.of();
        };
    }

    private static boolean isAnySet(QuorateConfig config, List<SettingKey> settings) {
        return settings.stream().anyMatch(setting -> isSet(config, setting));
    }

    private static boolean isSet(QuorateConfig config, SettingKey setting) {
        return !config.text(setting).equals(setting.defaultText());
    }
}
