package dev.quorate.app.cli;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.output.SecurityTables;
import dev.quorate.internal.admin.http.AdminApi;
import dev.quorate.internal.admin.http.AdminRequests.CaSource;
import dev.quorate.internal.admin.http.AdminRequests.KeyRevocation;
import dev.quorate.internal.admin.http.AdminRequests.NoFields;
import dev.quorate.internal.admin.http.AdminRoute;
import dev.quorate.internal.admin.http.SecurityDocument;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.transport.ClusterCa;
import dev.quorate.internal.transport.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `quorate cert`: certificates of nodes, and the authority that issues them.
@Command(
        name = "cert",
        description = {
            "Shows and changes the certificates with which nodes authenticate each other.",
            "Certificates renew automatically; these commands show them and replace or revoke"
                    + " them.",
        },
        subcommands = {
            CertCommand.Show.class,
            CertCommand.Renew.class,
            CertCommand.RotateKey.class,
            CertCommand.RotateCa.class,
            CertCommand.Revoke.class,
            CertCommand.Request.class,
        })
public final class CertCommand {
    private CertCommand() {}

    /// `quorate cert rotate-key`.
    @Command(
            name = "rotate-key",
            description = "Replaces the key of a node while it serves. All nodes must run.")
    static final class RotateKey implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(
                paramLabel = "NODE",
                converter = IdConverters.OfNode.class,
                description = "The node's number.")
        private long node;

        @Override
        public Integer call() {
            Done done =
                    options.first((client, endpoint) ->
                            client.call(endpoint.to(node), AdminApi.KEY_ROTATE));
            options.print(done, done.done() + "\n");
            return 0;
        }
    }

    /// `quorate cert show`.
    @Command(name = "show", description = "Shows the certificate of every node that responds.")
    static final class Show implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Override
        public Integer call() {
            List<String> errors = new ArrayList<>();
            List<SecurityDocument> documents =
                    options.everyNode(AdminApi.SECURITY, SecurityDocument::nodeId, errors);
            options.print(documents, SecurityTables.certificates(documents, errors));
            return 0;
        }
    }

    /// `quorate cert request`.
    @Command(
            name = "request",
            description = {
                "Creates a node's key on its own machine, and prints the certificate request for"
                        + " `quorate init --request`. The key stays on the machine.",
            })
    static final class Request implements Callable<Integer> {
        @SuppressWarnings("NullAway.Init") // set by picocli
        @Spec
        private CommandSpec spec;

        @Option(
                names = "--dir",
                required = true,
                paramLabel = "DIR",
                description = "The directory of the new node.")
        private Path directory = Path.of("");

        @Override
        public Integer call() {
            try {
                spec.commandLine().getOut().print(NodeIdentity.requestOf(directory));
                spec.commandLine().getOut().flush();
                return 0;
            } catch (IOException e) {
                throw new CommandFailure(
                        "No certificate request was created: " + e.getMessage() + ".", e);
            }
        }
    }

    /// `quorate cert renew`.
    @Command(
            name = "renew",
            description = {
                "Renews certificates now: of all nodes of a dev cluster, or of the given node.",
                "With --ca, renews the certificate files of a stopped node, without the cluster.",
            })
    static final class Renew implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Option(
                names = "--ca",
                paramLabel = "DIR",
                description = "A CA's directory, with ca.key and ca.pem.")
        private @Nullable Path authority;

        @Option(
                names = "--days",
                defaultValue = "30",
                paramLabel = "N",
                description =
                        "With --ca: validity of the certificate in days (default:"
                                + " ${DEFAULT-VALUE}).")
        private int days;

        @Option(
                names = "--node",
                paramLabel = "NODE",
                converter = IdConverters.OfNode.class,
                description = "Renews the certificate of this node, through any other.")
        private @Nullable Long node;

        @Override
        public Integer call() {
            Path ca = authority;
            Long named = node;
            if (ca != null && named != null) {
                throw new CommandFailure("--ca renews the files in --dir; leave out --node.");
            }
            if (named != null) {
                Done done =
                        options.first((client, endpoint) ->
                                client.call(endpoint.to(named), AdminApi.CERTIFICATE_RENEW));
                options.print(List.of(done), done.done() + "\n");
                return 0;
            }
            if (ca != null) {
                Done done = offline(ca);
                options.print(done, done.done() + "\n");
                return 0;
            }
            List<String> errors = new ArrayList<>();
            List<Done> done =
                    options.all(
                            (client, endpoint) -> client.call(endpoint, AdminApi.CERTIFICATE_RENEW),
                            errors);
            StringBuilder lines = new StringBuilder();
            done.forEach(one -> lines.append(one.done()).append('\n'));
            errors.forEach(one -> lines.append("note: ").append(one).append('\n'));
            options.print(done, lines.toString());
            return errors.isEmpty() ? 0 : 1;
        }

        private Done offline(Path ca) {
            Path directory = options.directory();
            if (directory == null || days < 1) {
                throw new CommandFailure("--ca needs --dir DIR of a node, and --days above 0.");
            }
            try {
                NodeIdentity old = NodeIdentity.loadOfAnyAge(directory);
                ClusterCa signer = ClusterCa.load(ca, old.name().cluster());
                NodeIdentity next =
                        old.with(
                                List.of(
                                        signer.issue(
                                                old.name().node(),
                                                old.request().key(),
                                                Duration.ofDays(days))),
                                old.roots());
                next.save(directory);
                return new Done("Renewed: " + next);
            } catch (IOException | IllegalArgumentException e) {
                throw new CommandFailure(
                        "The certificate was not renewed: " + e.getMessage() + ".", e);
            }
        }
    }

    /// `quorate cert rotate-ca`.
    @Command(
            name = "rotate-ca",
            description = {
                "Replaces the CA: stage the next one, wait until every node uses"
                        + " it (status), then finalize. abandon returns to the old one.",
            })
    static final class RotateCa implements Callable<Integer> {
        /// The steps of the replacement.
        enum Step {
            STAGE,
            STATUS,
            FINALIZE,
            ABANDON
        }

        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(paramLabel = "STEP", description = "stage, status, finalize or abandon.")
        private Step step = Step.STATUS;

        @Option(
                names = "--ca",
                paramLabel = "DIR",
                description =
                        "With stage: your own CA's directory on the node's machine, with"
                                + " ca.key and ca.pem. Without it, a new one is created.")
        private @Nullable Path authority;

        @Override
        public Integer call() {
            switch (step) {
                case STATUS -> {
                    SecurityDocument document =
                            options.first(
                                    (client, endpoint) -> client.call(endpoint, AdminApi.SECURITY));
                    options.print(document.trust(), SecurityTables.trust(document.trust()));
                }
                case STAGE ->
                        change(
                                AdminApi.CA_STAGE,
                                new CaSource(
                                        authority == null
                                                ? null
                                                : authority.toAbsolutePath().toString()));
                case FINALIZE -> change(AdminApi.CA_FINALIZE, new NoFields());
                case ABANDON -> change(AdminApi.CA_ABANDON, new NoFields());
            }
            return 0;
        }

        private <Q> void change(AdminRoute<Q, Done> route, Q body) {
            Done done = options.first((client, endpoint) -> client.call(endpoint, route, body));
            options.print(done, done.done() + "\n");
        }
    }

    /// `quorate cert revoke`.
    @Command(
            name = "revoke",
            description = {
                "Revokes a node's key permanently: its links are closed at once, and all other"
                        + " nodes refuse it.",
                "Its data is not deleted; replace the node afterwards.",
            })
    static final class Revoke implements Callable<Integer> {
        @Mixin private AdminOptions options = new AdminOptions();

        @Parameters(
                paramLabel = "NODE",
                converter = IdConverters.OfNode.class,
                description = "The node's number.")
        private long node;

        @Option(
                names = "--reason",
                defaultValue = "revoked by an operator",
                paramLabel = "TEXT",
                description = "Reason, kept in the cluster's metadata.")
        private String reason = "";

        @Option(
                names = "--force",
                description =
                        "Revoke even if groups lose their majority, for example because the key was"
                                + " stolen.")
        private boolean force;

        @Mixin private Confirmation confirmation = new Confirmation();

        @Override
        public Integer call() {
            confirmation.require("Revoke the key of node %d for good?".formatted(node));
            KeyRevocation body = new KeyRevocation(node, reason, force);
            Done done =
                    options.first((client, endpoint) -> {
                        if (client.call(endpoint, AdminApi.SECURITY).nodeId() == node) {
                            throw new IOException("node " + node + " cannot revoke itself");
                        }
                        return client.call(endpoint, AdminApi.KEY_REVOKE, body);
                    });
            options.print(done, done.done() + "\n");
            return 0;
        }
    }
}
