package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual for operators: the page that leads from the package to a secured cluster, and on
/// that cluster the commands of the other pages.
@EnabledOnOs(OS.LINUX) // others have only one loopback address
@Tag("full")
class SecuredClusterIT {
    /// Commands that other tests run: they need a new or a stopped cluster.
    private static final List<String> ELSEWHERE =
            List.of(
                    "quorate recover", // RecoveryIT
                    "quorate start", // every test with processes
                    "quorate restore /backups", // BackupIT
                    "quorate backup /backups --continuous", // BackupIT
                    "quorate backup /backups --stop", // BackupIT
                    "quorate groups constrain", // AdminInterfaceTest
                    "quorate drain", // AdminInterfaceTest
                    "quorate init"); // the first page has it in full

    private static final String ADMINS =
            "https://10.0.0.1:8443,https://10.0.0.2:8443,https://10.0.0.3:8443";

    @TempDir private Path directory;

    @Test
    void commandsOfTheManualMakeAndOperateASecuredCluster() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/redis-cli")), "redis-cli is not installed");
        try (Machines machines = new Machines(directory)) {
            List<String> page = Machines.commands("secured-cluster.md");
            assertThat(page).hasSizeGreaterThan(6);

            String printed = machines.run(page);

            assertThat(printed).contains("\nworld\n", "groups: 17 with a leader, 0 without");
            verifyThatStrangersAreRefused(machines);
            operate(machines);
        }
    }

    private static void verifyThatStrangersAreRefused(Machines machines) throws Exception {
        String printed =
                machines.run(
                        List.of(
                                "redis-cli --tls --cacert servers.pem -h 10.0.0.2 GET hello",
                                "redis-cli -h 10.0.0.2 GET hello || true",
                                "export QUORATE_CLIENT_CA=servers.pem",
                                // on a busy machine the first attempts may exceed a time limit
                                "until { quorate nodes --admin https://10.0.0.2:8443 2>&1 || true;"
                                        + " } | grep 'needs the node.s admin token'; do :; done"));
        assertThat(printed)
                .contains("NOAUTH", "needs the node's admin token")
                .doesNotContain("again");
    }

    private static List<String> commandsOf(String... pages) throws Exception {
        List<String> documented = new ArrayList<>();
        for (String page : pages) {
            for (String block : Machines.commands(page)) {
                block.lines()
                        .map(line -> line.replaceFirst("^\\$ ", ""))
                        .filter(line -> line.startsWith("quorate "))
                        .map(line -> line.replaceFirst(" +#.*", ""))
                        .filter(line -> ELSEWHERE.stream().noneMatch(line::startsWith))
                        .forEach(documented::add);
            }
        }
        return documented;
    }

    private static void operate(Machines machines) throws Exception {
        List<String> documented = commandsOf("troubleshooting.md", "membership.md", "placement.md");
        // the commands of placement.md run while all five nodes are up
        documented.sort(
                Comparator.comparing(line -> line.matches("quorate (nodes remove|upgrade) .*")));
        documented.addAll(commandsOf("backup.md"));
        List<String> script = new ArrayList<>();
        script.add("export QUORATE_CLIENT_CA=$PWD/servers.pem");
        script.add("export QUORATE_ADMIN_TOKEN=$(cat alice.token)");
        documented.forEach(line -> script.add(onMachine(line)));

        String printed = machines.run(script);

        assertThat(printed)
                .contains(
                        "CERTIFICATE ENDS", // health
                        "Joined cluster", // join
                        "voters to spare", // what-if
                        "There is nothing to finalize"); // upgrade status
    }

    /// The command with the machine on which it makes sense: the sixth joins and leaves again.
    private static String onMachine(String documented) {
        String line =
                documented
                        .replace("n1:8081,n2:8081,n3:8081", ADMINS)
                        .replace("127.0.0.1:8081,127.0.0.1:8084", ADMINS)
                        .replace("10.0.0.4", "10.0.0.6")
                        .replace("NODE_DIR", "/var/lib/quorate")
                        .replace("--dir …", "--dir /var/lib/quorate");
        if (line.startsWith("quorate token create")) {
            return "ssh 10.0.0.1 '"
                    + line
                    + "'\nmkdir -p machines/10.0.0.6"
                    + "\ncp machines/10.0.0.1/token machines/10.0.0.6/";
        }
        if (line.startsWith("quorate join")) {
            return "ssh 10.0.0.6 '"
                    + line
                    + "'\nssh 10.0.0.6 systemctl start quorate"
                    + "\nssh 10.0.0.6 quorate status --wait --dir /var/lib/quorate";
        }
        if (line.startsWith("quorate nodes label")) {
            return "ssh 10.0.0.1 '" + line.replace("NODE", "1") + "'";
        }
        if (line.startsWith("quorate leave")) {
            return "ssh 10.0.0.6 '" + line + "'";
        }
        if (line.startsWith("quorate nodes remove")) {
            // the others must have noticed that it is down
            return "ssh 10.0.0.5 systemctl stop quorate\nuntil ssh 10.0.0.1 '"
                    + line.replace("NODE", "5 --dir /var/lib/quorate")
                    + "'; do sleep 1; done";
        }
        // 3: the command works and has found a problem, such as a small disk of this machine
        return "ssh 10.0.0.1 '" + line + "' || [ $? = 3 ]";
    }
}
