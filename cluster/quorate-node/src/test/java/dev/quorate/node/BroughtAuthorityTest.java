package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.node.identity.ClusterSecurity;
import dev.quorate.internal.transport.EnrolmentRequest.Announcement;
import dev.quorate.internal.transport.enrolment.Enrolment;
import dev.quorate.transport.JoinToken;
import dev.quorate.types.GroupId;
import dev.quorate.types.NodeId;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A cluster under authorities that a company hands out: intermediates, which may make certificates
/// and no further authorities.
@Tag("full")
class BroughtAuthorityTest {
    @TempDir Path directory;
    private Trio trio;

    @AfterEach
    void close() {
        trio.close();
    }

    @Test
    void intermediatesOfACompanyServeAsWellAsRootsOfOurs() throws Exception {
        // given a cluster founded under one
        bring("first", directory.resolve("ca"));
        trio = new Trio(directory, Map.of("journal.segment", "8MiB"));
        trio.startAll();
        trio.write(1, new GroupId(1), "k=founded");

        // when the next one is staged, and every node has a certificate of it
        bring("second", directory.resolve("next"));
        security(1).stageAuthority(directory.resolve("next"));
        Trio.patiently().until(() -> phase(1).equals("ready-to-finalize"));
        security(2).finalizeAuthority();
        Trio.patiently().until(() -> Stream.of(1, 2, 3).allMatch(i -> phase(i).equals("steady")));

        // then it is what nodes trust, whether they come back or join
        trio.stop(3);
        trio.start(3);
        assertThat(trio.read(3, new GroupId(1), "k")).isEqualTo("founded");
        JoinToken token = security(1).createToken(Duration.ofHours(1));
        Announcement announcement =
                new Announcement(Trio.freeAddress(), "", new TreeMap<>(), new TreeMap<>(), 1, 99);
        Enrolment.Joined joined = Enrolment.join(token, directory.resolve("n4"), announcement);
        assertThat(joined.identity().name().node()).isEqualTo(new NodeId(4));
    }

    private ClusterSecurity security(int i) {
        return Objects.requireNonNull(trio.node(i).internal().security());
    }

    private String phase(int i) {
        return security(i).report().trust().phase();
    }

    /// Copies an authority to where an operator would have it, readable by its owner alone.
    private static void bring(String name, Path home) throws IOException {
        Files.createDirectories(home);
        for (String file : new String[] {"ca.key", "ca.pem"}) {
            String resource = "/authorities/" + name + "/" + file;
            try (InputStream in = BroughtAuthorityTest.class.getResourceAsStream(resource)) {
                Files.write(home.resolve(file), Objects.requireNonNull(in).readAllBytes());
            }
            Files.setPosixFilePermissions(
                    home.resolve(file), PosixFilePermissions.fromString("rw-------"));
        }
    }
}
