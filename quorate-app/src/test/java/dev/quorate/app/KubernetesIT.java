package dev.quorate.app;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.app.cluster.FreePorts;
import dev.quorate.internal.node.config.Settings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// `deploy/kubernetes.yaml` against a real API server and its controllers, on loopback. There is no
/// kubelet, so no container runs, and the test reports the pods' readiness.
@Tag("full")
@Tag("needs:QUORATE_TEST_KUBERNETES")
class KubernetesIT {
    private static final List<Process> SERVERS = new ArrayList<>();

    @TempDir private static Path directory;

    @BeforeAll
    static void startControlPlane() throws IOException, GeneralSecurityException {
        FreePorts ports = new FreePorts(new Random());
        String etcd = "http://127.0.0.1:" + ports.any();
        int port = ports.any();
        String token = UUID.randomUUID().toString();
        Files.writeString(directory.resolve("tokens.csv"), token + ",test,test,system:masters\n");
        Files.writeString(
                directory.resolve("kubeconfig"),
                """
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                users: [{name: test, user: {token: "%s"}}]
                clusters: [{name: test, cluster: {server: "https://127.0.0.1:%d", certificate-authority: apiserver.crt}}]
                """
                        .formatted(token, port));
        byte[] key =
                KeyPairGenerator.getInstance("RSA").generateKeyPair().getPrivate().getEncoded();
        Files.writeString(
                directory.resolve("accounts.key"),
                "-----BEGIN %1$s-----\n%2$s\n-----END %1$s-----\n"
                        .formatted("PRIVATE KEY", Base64.getMimeEncoder().encodeToString(key)));

        serve(
                "etcd",
                "--listen-client-urls=" + etcd,
                "--advertise-client-urls=" + etcd,
                "--listen-peer-urls=http://127.0.0.1:" + ports.any());
        serve(
                "kube-apiserver",
                "--etcd-servers=" + etcd,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--secure-port=" + port,
                "--cert-dir=.",
                "--token-auth-file=tokens.csv",
                "--endpoint-reconciler-type=none",
                "--service-account-issuer=test",
                "--service-account-key-file=accounts.key",
                "--service-account-signing-key-file=accounts.key");
        awaitOutput("ok", "get --raw /readyz");
        serve(
                "kube-controller-manager",
                "--kubeconfig=kubeconfig",
                "--leader-elect=false",
                "--secure-port=0",
                "--controllers=disruption,resourcequota,serviceaccount,statefulset");
    }

    @AfterAll
    static void stopControlPlane() {
        SERVERS.reversed().forEach(server -> server.destroyForcibly().onExit().join());
    }

    private static ProcessBuilder process(String program, List<String> arguments) {
        List<String> command = new ArrayList<>(arguments);
        command.addFirst(Path.of(System.getenv("QUORATE_TEST_KUBERNETES"), program).toString());
        return new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true);
    }

    private static void serve(String program, String... arguments) throws IOException {
        SERVERS.add(
                process(program, List.of(arguments))
                        .redirectOutput(directory.resolve(program + ".log").toFile())
                        .start());
    }

    /// What the command prints, also if it fails.
    private static String kubectl(String line) throws IOException {
        Process process =
                process(
                                "kubectl",
                                List.of(
                                        ("--kubeconfig=kubeconfig --cache-dir=cache " + line)
                                                .split(" ", -1)))
                        .start();
        process.getOutputStream().close();
        return new String(process.getInputStream().readAllBytes(), UTF_8).strip();
    }

    private static void awaitOutput(String expected, String line) {
        await().atMost(Clusters.READY)
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() -> assertThat(kubectl(line)).isEqualTo(expected));
    }

    private static void deploy(String namespace) throws IOException {
        Files.write(
                directory.resolve("quorate.yaml"),
                Files.readAllBytes(Path.of("../deploy/kubernetes.yaml")));
        awaitOutput("serviceaccount/default", "-n " + namespace + " get serviceaccounts -o name");
        assertThat(kubectl("-n " + namespace + " apply --validate=strict -f quorate.yaml").lines())
                .isNotEmpty()
                .allMatch(line -> line.endsWith(" created"));
        awaitOutput(
                "pod/quorate-0\npod/quorate-1\npod/quorate-2",
                "-n " + namespace + " get pods -o name");
    }

    @Test
    void podsAreAdmittedAtTheSecurityLevelRestrictedAndUnderAQuota() throws IOException {
        kubectl("create namespace strict");
        assertThat(kubectl("label namespace strict pod-security.kubernetes.io/enforce=restricted"))
                .endsWith("labeled");
        assertThat(
                        kubectl(
                                "-n strict create quota team"
                                    + " --hard=requests.cpu=10,requests.memory=20Gi,limits.memory=20Gi"))
                .endsWith("created");
        deploy("strict");
    }

    /// A pod on a node is deleted only after its grace period, or when its kubelet reports its end.
    @Test
    void whileOnePodIsDownNeitherADrainNorAnUpdateEndsAnother() throws IOException {
        kubectl("create namespace shop");
        deploy("shop");
        for (int i = 0; i < 3; i++) {
            Files.writeString(
                    directory.resolve("binding.json"),
                    "{'apiVersion':'v1','kind':'Binding','metadata':{'name':'quorate-%d'},'target':{'name':'machine'}}"
                            .formatted(i)
                            .replace('\'', '"'));
            assertThat(
                            kubectl(
                                    "create --raw /api/v1/namespaces/shop/pods/quorate-%d/binding -f binding.json"
                                            .formatted(i)))
                    .contains("Success");
            assertThat(
                            kubectl(
                                    "-n shop patch pod quorate-%d --subresource=status -p {'status':{'phase':'Running','conditions':[{'type':'Ready','status':'%s'}]}}"
                                            .formatted(i, i == 0 ? "False" : "True")
                                            .replace('\'', '"')))
                    .endsWith("patched");
        }
        awaitOutput(
                "2",
                "-n shop get poddisruptionbudget quorate -o jsonpath={.status.currentHealthy}");
        Files.writeString(
                directory.resolve("eviction.json"),
                "{'apiVersion':'policy/v1','kind':'Eviction','metadata':{'name':'quorate-1'}}"
                        .replace('\'', '"'));
        assertThat(
                        kubectl(
                                "create --raw /api/v1/namespaces/shop/pods/quorate-1/eviction -f"
                                        + " eviction.json"))
                .contains("disruption budget");

        kubectl("-n shop set image statefulset/quorate *=quorate:next");
        String pod = "-n shop get pod quorate-2 -o jsonpath=";
        awaitOutput("3660", pod + "{.metadata.deletionGracePeriodSeconds}");
        String preStop = kubectl(pod + "{.spec.containers[0].lifecycle.preStop.exec.command[*]}");
        assertThat(preStop).startsWith("quorate safe-to-stop --wait ");
        assertThat(Settings.parseDuration(preStop.split(" ", -1)[3]))
                .as("a minute less than the grace period")
                .isEqualTo(Duration.ofHours(1));
    }
}
