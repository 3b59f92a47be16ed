package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Runs the manual for operators: the page that leads from the package to a secured cluster, and on
/// that cluster the commands of the other pages.
///
/// The machines are six network namespaces, each behind a firewall with only the guide's ports, and
/// with a stand-in for systemd. The installation of Java and of the package is not run.
@EnabledOnOs(OS.LINUX) // network namespaces
@Tag("full")
@Tag("needs:root")
class SecuredClusterIT {
    /// Commands that other tests run: they need a new or a stopped cluster.
    private static final List<String> ELSEWHERE =
            List.of(
                    "quorate recover", // RecoveryIT
                    "quorate start", // every test with processes
                    "quorate restore /backups", // BackupIT
                    "quorate backup /backups --continuous", // BackupIT
                    "quorate backup /backups --stop", // BackupIT
                    "quorate backup s3://", // BucketArchiveIT
                    "quorate groups constrain", // AdminInterfaceTest
                    "quorate safe-to-stop", // GrayFailuresIT
                    "quorate drain", // AdminInterfaceTest
                    "quorate token create", // the first page has these in full
                    "quorate join",
                    "quorate init");

    /// So that a few hundred writes make a stopped node need a snapshot.
    private static final Map<String, String> SHORT_LOGS =
            Map.of("QUORATE_RAFT_KEEP_ENTRIES", "100", "QUORATE_APPLY_FLUSH_EVERY", "2s");

    private static final String ADMINS =
            "https://10.0.0.1:8443,https://10.0.0.2:8443,https://10.0.0.3:8443";

    @TempDir private Path directory;

    @Test
    void commandsOfTheManualMakeAndOperateASecuredCluster() throws Exception {
        assumeTrue(Files.isExecutable(Path.of("/usr/bin/redis-cli")), "redis-cli is not installed");
        assumeTrue(System.getProperty("user.name").equals("root"), "only root may make namespaces");
        try (Machines machines = new Machines(directory, SHORT_LOGS)) {
            machines.connect("secured-cluster.md");
            List<String> page = Machines.commands("secured-cluster.md");
            assertThat(page).hasSizeGreaterThan(6);

            String printed = machines.run(page);

            assertThat(printed)
                    .contains(
                            "\nworld\n",
                            "\n6380\n",
                            "groups: 17 with a leader, 0 without",
                            "Joined cluster",
                            "\nagain\n");
            verifyThatStrangersAreRefused(machines);
            catchUpBySnapshot(machines);
            operate(machines);
        }
    }

    private static void verifyThatStrangersAreRefused(Machines machines) throws Exception {
        String printed =
                machines.run(
                        List.of(
                                // a founder, and the node that has joined
                                "for host in 10.0.0.2 10.0.0.6; do",
                                "redis-cli --tls --cacert servers.pem -h $host GET hello | grep"
                                        + " NOAUTH",
                                "if redis-cli -h $host PING; then exit 1; fi",
                                "done",
                                // the firewall drops it, although the node listens there
                                "timeout 0.5 bash -c ': < /dev/tcp/10.0.0.2/7400' || echo dropped"
                                        + " $?",
                                "export QUORATE_CLIENT_CA=servers.pem",
                                // on a busy machine the first attempts may exceed a time limit
                                "until { quorate nodes --admin https://10.0.0.2:8443 2>&1 || true;"
                                        + " } | grep 'needs the node.s admin token'; do :; done"));
        assertThat(printed)
                .contains("\ndropped 124", "needs the node's admin token")
                .doesNotContain("again");
    }

    /// Stops a replica of a key's group until the others have dropped the log that it needs.
    private static void catchUpBySnapshot(Machines machines) throws Exception {
        String printed =
                machines.run(
                        List.of(
                                """
                                export REDISCLI_AUTH=$(cat app.password)
                                redis="redis-cli --tls --cacert servers.pem -h 10.0.0.1 -c --user app"
                                log=machines/10.0.0.2/var/lib/quorate/node.log
                                restored() { grep -c 'from a snapshot of' $log || true; }
                                before=$(restored)
                                for attempt in 1 2 3 4 5; do
                                    ssh 10.0.0.2 systemctl stop quorate
                                    # several groups, since the sixth node may have taken some
                                    for key in a b c; do
                                        $redis -r 250 -i 0.01 INCR $key > /dev/null &
                                    done
                                    wait
                                    ssh 10.0.0.2 systemctl start quorate
                                    for poll in $(seq $((attempt * 50))); do
                                        [ "$(restored)" = "$before" ] || break 2
                                        sleep 0.1
                                    done
                                done
                                echo "new snapshots: $(($(restored) - before))"
                                for i in 1 3 4 5 6; do ssh 10.0.0.$i nft list ruleset; done
                                """));
        assertThat(printed)
                .containsPattern("\nnew snapshots: [1-9]")
                .containsPattern("udp dport 17400 counter packets [1-9]");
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
        List<String> documented =
                commandsOf("troubleshooting.md", "membership.md", "placement.md", "upgrading.md");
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
                        "voters to spare", // what-if
                        "There is nothing to finalize"); // upgrade status
    }

    /// The command with the machine on which it makes sense: the sixth leaves again.
    private static String onMachine(String documented) {
        String line =
                documented
                        .replace("n1:8081,n2:8081,n3:8081", ADMINS)
                        .replace("127.0.0.1:8081,127.0.0.1:8084", ADMINS)
                        .replace("--dir …", "--dir /var/lib/quorate");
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
