package dev.quorate.spring;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/// The properties `quorate.client`; see [dev.quorate.client.QuorateClient.Builder].
///
/// @param sslBundle the name of one of Spring Boot's SSL bundles; null for no TLS
@ConfigurationProperties(prefix = "quorate.client", ignoreUnknownFields = false)
public record QuorateClientProperties(
        List<String> addresses,
        @DefaultValue("default") String user,
        @Nullable String password,
        @Nullable String sslBundle,
        @Nullable Duration deadline,
        @Nullable Duration session) {
    /// Leaves out the password.
    @Override
    public String toString() {
        return "quorate.client " + addresses;
    }
}
