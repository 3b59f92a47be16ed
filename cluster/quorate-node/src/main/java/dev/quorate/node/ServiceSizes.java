package dev.quorate.node;

import java.util.SortedMap;

/// The heap that the services of a node occupy, as last estimated.
///
/// @param bytes of all replicas on the node, by service
/// @param budgetBytes for all services together
public record ServiceSizes(SortedMap<String, Long> bytes, long budgetBytes) {
    /// The size of all services.
    public long totalBytes() {
        return bytes.values().stream().mapToLong(Long::longValue).sum();
    }
}
