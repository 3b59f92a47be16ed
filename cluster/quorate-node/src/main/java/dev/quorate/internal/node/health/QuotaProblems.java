package dev.quorate.internal.node.health;

import dev.quorate.internal.metadata.MetadataQuota;
import java.util.ArrayList;
import java.util.List;

/// Quotas of group 0 that are nearly used up. Pure.
final class QuotaProblems {
    private static final int WARNING_PERCENT = 80;
    private static final int CRITICAL_PERCENT = 99;

    private QuotaProblems() {}

    static List<Problem> of(Evidence evidence) {
        List<Problem> problems = new ArrayList<>();
        for (MetadataQuota quota : MetadataQuota.values()) {
            long percent =
                    (long)
                            (100
                                    * quota.used(
                                            evidence.metadata(),
                                            evidence.now().toEpochMilli() * 1_000));
            if (percent >= WARNING_PERCENT) {
                problems.add(
                        Problem.Kind.QUOTA_LOW
                                .warning(
                                        quota.label(),
                                        "%d %% of the quota for %s in group 0 are used."
                                                .formatted(percent, quota.label()),
                                        quota.remedy())
                                .criticalIf(percent >= CRITICAL_PERCENT));
            }
        }
        return problems;
    }
}
