package dev.quorate.spring;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/// The properties `quorate.node`; see `Quorate.builder`.
///
/// @param secret the file with the cluster's secret
/// @param settings any other settings of a node, such as `links.announce`
/// @param startTimeout how long the application's start waits for the other nodes
@ConfigurationProperties(prefix = "quorate.node", ignoreUnknownFields = false)
public record QuorateNodeProperties(
        String directory,
        @Nullable String cluster,
        @Nullable String secret,
        @DefaultValue List<String> founders,
        @DefaultValue Map<String, String> settings,
        @DefaultValue("5m") Duration startTimeout) {
    /// Leaves out the settings, which may have credentials.
    @Override
    public String toString() {
        return "quorate.node " + directory;
    }
}
