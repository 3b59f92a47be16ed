package dev.quorate.app.cli;

import dev.quorate.app.ErrorMessages;
import dev.quorate.app.RunningNode;
import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.DirectoryLock;
import dev.quorate.app.output.RecoveryDocument;
import dev.quorate.internal.admin.http.ReportJson;
import dev.quorate.internal.kv.state.KvStateMachine;
import dev.quorate.internal.node.directory.NodeDirectory;
import dev.quorate.internal.rows.machine.RowStorage;
import dev.quorate.internal.rows.machine.StoppedRows;
import dev.quorate.internal.storage.Disk.StorageFailure;
import dev.quorate.internal.types.PrintableText;
import dev.quorate.node.config.QuorateConfig;
import dev.quorate.node.recovery.ClusterRecovery;
import dev.quorate.node.recovery.StoppedMachines;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/// `quorate recover`: continues a cluster without nodes that are lost for ever.
@Command(
        name = "recover",
        description = {
            "Recovers groups whose majority is permanently lost.",
            "Stop all surviving nodes and name the directory of each. Without --apply this only"
                    + " shows, per group and vShard, what is there and what may be missing.",
        })
public final class RecoverCommand implements Callable<Integer> {
    @SuppressWarnings("NullAway.Init") // set by picocli
    @Spec
    private CommandSpec spec;

    @Option(
            names = "--dir",
            required = true,
            paramLabel = "DIR",
            description = "Directory of a surviving node; repeat it for each.")
    private List<Path> directories = new ArrayList<>();

    @Option(
            names = "--apply",
            description = "Recover. Needs --lost. A copy is made in each directory first.")
    private boolean apply;

    @Option(
            names = "--lost",
            split = ",",
            paramLabel = "NODE",
            converter = IdConverters.OfNode.class,
            description = "The nodes that will never return, as shown without --apply.")
    private List<Long> lost = new ArrayList<>();

    @Option(
            names = {"-o", "--output"},
            paramLabel = "FORMAT",
            description = "table (default) or json.")
    private JournalCommand.Format format = JournalCommand.Format.TABLE;

    @Mixin private UserRevocation revocation = new UserRevocation();
    @Mixin private Confirmation confirmation = new Confirmation();
    @Mixin private MachinesOptions machines = new MachinesOptions();

    @Override
    public Integer call() throws IOException {
        Deque<DirectoryLock> locks = new ArrayDeque<>();
        StoppedMachines named = machines.load();
        StoppedMachines stores =
                named == null
                        ? new StoppedRows(RecoverCommand::storage, KvStateMachine::new)
                        : named;
        try {
            List<Path> roots = new ArrayList<>();
            for (Path directory : directories) {
                Path root = directory.toAbsolutePath().normalize();
                // an embedded node may have all its settings in its program
                if (new NodeDirectory(root).isBlank()) {
                    ErrorMessages.requireNode(root);
                }
                requireOwner(root);
                String refusal = "The node in " + root + " is running: stop it first.";
                locks.push(DirectoryLock.take(root, "node.lock", refusal));
                roots.add(root);
            }
            run(
                    named == null
                            ? ClusterRecovery.readAny(roots, stores)
                            : ClusterRecovery.read(roots, named));
            return 0;
        } catch (StorageFailure failure) {
            throw new CommandFailure(String.valueOf(failure.getMessage()), failure);
        } finally {
            stores.release();
            while (!locks.isEmpty()) {
                locks.pop().close();
            }
        }
    }

    /// Opening a store creates files, which the node could not use if they were root's.
    private static void requireOwner(Path root) throws IOException {
        String owner = Files.getOwner(root).getName();
        if (System.getProperty("user.name").equals("root") && !owner.equals("root")) {
            throw new CommandFailure(
                    "%s belongs to %s: run this as that user, for example with sudo -u %s."
                            .formatted(root, owner, PrintableText.shellWord(owner)));
        }
    }

    private void run(ClusterRecovery recovery) throws IOException {
        RecoveryDocument document = RecoveryDocument.of(recovery);
        boolean isIntact = !document.needed() && !recovery.isBegun();
        if (isIntact && revocation.namesOnlyDefault()) {
            resetDefaultUser(recovery);
            return;
        }
        if (revocation.isGiven() && isIntact) {
            throw new CommandFailure(
                    "Nothing is to be recovered, so this run revokes no user. If an earlier"
                        + " recovery kept too many and no node has started since, replace each"
                        + " directory by its copy before-recovery-*, and recover again. Otherwise"
                        + " use `quorate user remove`.");
        }
        if (document.needed()) {
            requireLost(recovery);
        }
        PrintWriter out = spec.commandLine().getOut();
        boolean isJson = format == JournalCommand.Format.JSON;
        out.print(isJson ? ReportJson.write(document) + "\n" : document.table());
        if (document.mayLackMetadata()) {
            warnOfLostRevocations(recovery, isJson);
            recovery.writesWithLostCatalog()
                    .forEach((group, count) ->
                            print(
                                    isJson,
                                    ("%s has %d writes that may need lost changes of the catalog."
                                         + " Afterwards, repeat that DDL, check these rows, and run"
                                         + " `quorate check`.")
                                            .formatted(group, count)));
        }
        if (apply) {
            if (!recovery.isBegun()) {
                requireDecided(document);
            }
            out.flush();
            UserRevocation.Decided decided =
                    revocation.decide(recovery, document.mayLackMetadata(), confirmation);
            confirmation.require(
                    "Recover? The lost nodes are refused for good, and writes may be lost"
                            + (document.mayLackMetadata() ? ", also revocations of users." : "."));
            // first, because an interrupted recovery keeps only the hash of a new password
            decided.lines().forEach(line -> print(isJson, line));
            List<Path> copies = decided.recovery().apply(System.currentTimeMillis());
            print(isJson, "Recovered: start the nodes, then join new ones.");
            copies.forEach(copy -> print(isJson, "The state before is in " + copy + "."));
            print(isJson, "Tasks of entities wait until `quorate outbox --resume`.");
        } else if (recovery.isBegun()) {
            print(isJson, "A recovery was interrupted: complete it with --apply.");
        } else if (document.needed()) {
            out.flush();
            revocation.preview(recovery).forEach(line -> print(isJson, line));
            print(
                    isJson,
                    "Nothing was changed. To recover, and to refuse the lost nodes for ever:");
            List<Long> gone = document.lost();
            boolean needsUsers = revocation.isMissing(document.mayLackMetadata());
            print(
                    isJson,
                    "add --apply"
                            + (gone.isEmpty() ? "" : " --lost " + numbers(gone))
                            + (needsUsers ? " --revoke-users NAMES" : ""));
        } else {
            print(isJson, "Every group can elect a leader: start the nodes.");
        }
        out.flush();
    }

    /// For nodes without an admin interface, where `quorate user reset-default` does not work.
    private void resetDefaultUser(ClusterRecovery recovery) throws IOException {
        boolean isJson = format == JournalCommand.Format.JSON;
        if (!apply) {
            revocation.preview(recovery).forEach(line -> print(isJson, line));
            print(isJson, "Nothing was changed. To reset that user, add --apply.");
            return;
        }
        UserRevocation.Decided decided =
                revocation.decide(recovery, /* mayLackMetadata= */ false, confirmation);
        confirmation.require("Reset the Redis user default?");
        decided.lines().forEach(line -> print(isJson, line));
        List<Path> copies = decided.recovery().apply(System.currentTimeMillis());
        print(isJson, "No data was lost: start the nodes.");
        copies.forEach(copy -> print(isJson, "The state before is in " + copy + "."));
    }

    /// A recovery beside running nodes would make two clusters of one.
    private static void requireLost(ClusterRecovery recovery) {
        List<NodeId> answering = recovery.answering();
        List<Long> running =
                answering.stream()
                        .filter(recovery.plan().lost()::contains)
                        .map(NodeId::value)
                        .toList();
        if (running.isEmpty() && !answering.isEmpty()) {
            throw new CommandFailure(
                    "Nothing was changed: node %d runs, so its directory here is a copy that lacks later writes. Stop that node, and recover from its own directory."
                            .formatted(answering.getFirst().value()));
        }
        if (!running.isEmpty()) {
            throw new CommandFailure(
                    "Nothing was changed: these nodes are not lost, but answer: %s. If they are a majority, nothing is to be recovered: start this node, or replace it. Otherwise stop them, and add their directories with --dir."
                            .formatted(numbers(running)));
        }
    }

    private void warnOfLostRevocations(ClusterRecovery recovery, boolean isJson) {
        if (!recovery.isBegun() && !revocation.isGiven()) {
            print(isJson, UserRevocation.warning(recovery.users()));
        }
        print(
                isJson,
                "Keys that were revoked recently may be valid again: check them afterwards with"
                        + " `quorate cert show`. The recovery withdraws all open join tokens.");
    }

    private void requireDecided(RecoveryDocument document) {
        if (!document.needed()) {
            throw new CommandFailure(
                    "Nothing is to be recovered: every group can elect a leader. Start the nodes.");
        }
        if (!document.lost().equals(lost.stream().sorted().toList())) {
            throw new CommandFailure(
                    "The recovery removes these nodes for ever: "
                            + numbers(document.lost())
                            + ". Name exactly them with --lost, or add the directories of those"
                            + " that survived with --dir.");
        }
    }

    private void print(boolean isJson, String line) {
        PrintWriter to = isJson ? spec.commandLine().getErr() : spec.commandLine().getOut();
        to.println(line);
        to.flush();
    }

    private static String numbers(List<Long> nodes) {
        return String.join(",", nodes.stream().map(String::valueOf).toList());
    }

    private static RowStorage storage(QuorateConfig config) {
        try {
            return RunningNode.machines(config).storage();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }
}
