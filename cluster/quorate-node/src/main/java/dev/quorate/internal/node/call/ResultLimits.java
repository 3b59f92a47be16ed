package dev.quorate.internal.node.call;

import dev.quorate.node.config.QuorateConfig;

/// The room that the groups of a node have for the results of writes.
///
/// @param bytes for those with a request id; see [ResultBudget#limit]
/// @param perGroup results of other writes in one group
public record ResultLimits(long bytes, int perGroup) {
    /// No limits that matter.
    public static final ResultLimits NONE =
            new ResultLimits(Long.MAX_VALUE / 16, Integer.MAX_VALUE);

    /// The limits of a node with this configuration, in this JVM.
    public static ResultLimits of(QuorateConfig config) {
        return new ResultLimits(
                Math.min(config.rememberedBytes(), Runtime.getRuntime().maxMemory() / 3),
                config.limits().rememberedMax());
    }
}
