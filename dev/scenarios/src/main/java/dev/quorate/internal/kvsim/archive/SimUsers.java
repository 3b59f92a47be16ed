package dev.quorate.internal.kvsim.archive;

import dev.quorate.internal.backups.archive.SavedUsers;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.StandbyState;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Changes users in all clusters of a scenario of standbys, and checks rule S13. No rules are given
/// twice, so a user shows where it was made.
final class SimUsers {
    private static final List<String> NAMES =
            List.of(
                    ClusterSettings.REDIS_USER + "shop",
                    ClusterSettings.REDIS_USER + "guest",
                    ClusterSettings.ADMIN_USER + "amy");

    private final Set<SavedUsers> ofSource = new HashSet<>();
    private SavedUsers lastOfSource = of(MetadataView.EMPTY);
    private int changes;

    SimUsers() {
        ofSource.add(lastOfSource);
    }

    private static SavedUsers of(MetadataView view) {
        return SavedUsers.of(view.settings());
    }

    /// Proposes to set or remove a user.
    void change(SimSite site) {
        StoreProcess process = site.bank.anyProcess();
        if (process != null) {
            String rules = site.bank.random.chance(0.3) ? "" : "on ~" + ++changes;
            site.cluster.propose(
                    process.id,
                    new MetadataEntry.SetClusterSetting(site.bank.random.pick(NAMES), rules));
        }
    }

    /// Notes the users that a standby may get.
    void sourceChanged(SimSite source) {
        if (source.state() != null && !of(source.view).equals(lastOfSource)) {
            throw source.cluster.unsafe("a closed source has changed its users");
        }
        lastOfSource = of(source.view);
        ofSource.add(lastOfSource);
    }

    void standbyChanged(SimSite site) {
        // a change may overtake `follow`; the first loader undoes it before it loads a row
        if (site.state() instanceof StandbyState state
                && state.loader().attempt() > StandbyState.Loader.FIRST_ATTEMPT
                && !ofSource.contains(of(site.view))) {
            throw site.cluster.unsafe(
                    "a standby has " + of(site.view) + ", which its source never had");
        }
    }

    /// Checks a standby at its planned promotion.
    void requireLast(SimSite site) {
        if (!of(site.view).equals(lastOfSource)) {
            throw site.cluster.unsafe(
                    "the standby opens with " + of(site.view) + ", not " + lastOfSource);
        }
    }
}
