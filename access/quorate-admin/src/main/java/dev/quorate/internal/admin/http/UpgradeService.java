package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRequests.UpgradeMode;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.node.coordination.ClusterUpgrade;
import java.io.IOException;
import java.util.List;
import java.util.Locale;

/// The rolling upgrade over HTTP.
public final class UpgradeService implements HttpService {
    private final long self;
    private final String build;
    private final ClusterUpgrade upgrade;

    /// @param build version of this node's program
    public UpgradeService(long self, String build, ClusterUpgrade upgrade) {
        this.self = self;
        this.build = build;
        this.upgrade = upgrade;
    }

    /// The state of the upgrade.
    ///
    /// @param node the one that has answered
    /// @param build version of its program
    /// @param version cluster version in use
    /// @param reachable newest cluster version that all nodes support
    /// @param finalizes `auto` or `manual`
    /// @param nodes the cluster versions that each node supports
    public record UpgradeDocument(
            long node,
            String build,
            int version,
            int reachable,
            String finalizes,
            List<Support> nodes) {}

    /// The cluster versions that a node supports.
    public record Support(long id, int oldest, int newest) {}

    @Override
    public void routing(HttpRules rules) {
        AdminApi.UPGRADE.serve(rules, this::document);
        AdminApi.UPGRADE_FINALIZE.serve(rules, (_, _) -> complete());
        AdminApi.UPGRADE_MODE.serve(rules, (_, body) -> mode(body));
    }

    private UpgradeDocument document() {
        ClusterUpgrade.Progress progress = upgrade.progress();
        return new UpgradeDocument(
                self,
                build,
                progress.version(),
                progress.reachable(),
                progress.isManual() ? "manual" : "auto",
                progress.nodes().stream()
                        .map(node -> new Support(node.node().value(), node.oldest(), node.newest()))
                        .toList());
    }

    private Done mode(UpgradeMode body) throws IOException {
        String mode = body.finalizes();
        if (mode == null) {
            throw new IOException("\"finalizes\" is missing: auto or manual.");
        }
        upgrade.mode(mode.toLowerCase(Locale.ROOT));
        return new Done("Upgrades are finalized: " + mode + ".");
    }

    private Done complete() {
        int before = upgrade.progress().version();
        int version = upgrade.complete();
        return new Done(
                version > before
                        ? "The cluster uses version " + version + " now; older builds are refused."
                        : "There is nothing to finalize: the cluster uses version "
                                + version
                                + ".");
    }
}
