package dev.quorate.spring;

import dev.quorate.client.CallRejectedException;
import dev.quorate.client.QuorateClient;
import dev.quorate.message.UnknownOutcomeException;
import java.time.Duration;
import java.util.Map;

/// The health of a client or a node, for the indicators of Spring Boot 3 and 4.
record HealthState(boolean isUp, Map<String, String> details) {
    static HealthState of(QuorateClient client) {
        try {
            return new HealthState(true, Map.of("cluster", client.ping(Duration.ofSeconds(2))));
        } catch (CallRejectedException | UnknownOutcomeException failure) {
            return new HealthState(false, Map.of("error", failure.toString()));
        }
    }
}
