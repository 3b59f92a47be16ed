package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The Debian package under a real systemd. All settings are in `/etc/default/quorate`.
@Tag("full")
@Tag("needs:root")
@Tag("needs:QUORATE_TEST_DEBIAN")
class SystemdIT {
    private static final String INSTALL = "dpkg --force-unsafe-io --install /quorate.deb";
    private static final String START = "systemctl --quiet enable --now --no-block quorate";
    private static final String CONFIGURE =
            """
            quorate secret /etc/quorate.secret
            chown quorate /etc/quorate.secret
            cat >>/etc/default/quorate <<END
            QUORATE_CLUSTER_NAME=test
            QUORATE_CLUSTER_SECRET_FILE=/etc/quorate.secret
            QUORATE_CLUSTER_FOUNDERS=%s
            QUORATE_CLUSTER_GROUPS=1
            QUORATE_LINKS_LISTEN=127.0.0.1:7400
            QUORATE_REDIS_LISTEN=127.0.0.1:6379
            QUORATE_ADMIN_LISTEN=127.0.0.1:8081
            QUORATE_JOURNAL_SEGMENT=8MiB
            QUORATE_MEMORY=512MiB
            QUORATE_JAVA_OPTS=-XX:TieredStopAtLevel=1
            END
            """;

    @TempDir private Path directory;
    @AutoClose private SystemdContainer machine;

    @BeforeEach
    void install() throws Exception {
        machine = new SystemdContainer(directory, DebianPackageIT.builtPackage());
        machine.boot();
        machine.run(INSTALL);
    }

    private String property(String name) throws IOException {
        return machine.run("systemctl show --value --property " + name + " quorate");
    }

    private void awaitProperty(String name, String pattern) {
        await().atMost(Clusters.READY)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(property(name)).matches(pattern));
    }

    private void awaitReply(String command, String reply) {
        String script =
                "exec 3<>/dev/tcp/127.0.0.1/6379; printf '%s\\r\\n' >&3; read -r -t 10 line <&3; echo $line"
                        .formatted(command);
        await().atMost(Clusters.READY)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(machine.run(script)).isEqualTo(reply));
    }

    private void awaitRestartBy(String script) throws IOException {
        String before = property("MainPID");
        machine.run(script);
        awaitProperty("MainPID", "(?!(0|" + before + ")$).*");
        awaitProperty("ActiveState", "active");
        awaitReply("EXISTS kept", ":1");
    }

    @Test
    void aNodeIsFoundRestartedUpdatedStoppedAndPurged() throws IOException {
        assertThat(machine.run("systemd-analyze verify quorate.service")).isEmpty();
        machine.run(CONFIGURE.formatted("127.0.0.1:7400") + START);
        awaitProperty("ActiveState", "active");
        awaitReply("SET kept 1", "+OK");
        assertThat(machine.run("quorate status --dir /var/lib/quorate")).contains("127.0.0.1:7400");

        awaitRestartBy("systemctl kill --signal KILL quorate");
        awaitRestartBy(INSTALL);
        awaitRestartBy("systemctl kill --signal STOP quorate");

        machine.run("systemctl stop quorate");
        assertThat(property("Result")).isEqualTo("success");
        machine.run("dpkg --purge quorate; test -e /var/lib/quorate/catalog");
    }

    @Test
    void theBootEndsWhileTheNodeNamesTheFoundersThatItWaitsFor() throws IOException {
        machine.run(
                CONFIGURE.formatted("127.0.0.1:7400,127.0.0.1:7401,127.0.0.1:7402")
                        + "systemctl --quiet enable quorate; sync");
        machine.boot();
        awaitProperty("StatusText", ".*127.0.0.1:7401.*127.0.0.1:7402.*");
        await().atMost(Clusters.READY)
                .untilAsserted(() -> machine.run("systemctl is-active multi-user.target"));
        assertThat(property("ActiveState")).isEqualTo("activating");
    }

    @Test
    void missingOrInvalidSettingsFailTheUnitAtOnce() throws IOException {
        machine.run(START);
        awaitProperty("ActiveState", "failed");
        assertThat(property("StatusText")).contains("quorate.toml");

        machine.run(
                CONFIGURE.formatted("127.0.0.1:7400")
                        + "echo QUORATE_REDIS_LISTN=1 >>/etc/default/quorate; "
                        + START);
        awaitProperty("StatusText", ".*QUORATE_REDIS_LISTN.*");
        awaitProperty("ActiveState", "failed");
        assertThat(property("NRestarts")).isEqualTo("0");
    }
}
