package dev.quorate.bench;

import dev.quorate.app.cluster.CommandFailure;
import dev.quorate.app.cluster.FreePorts;
import dev.quorate.internal.storage.files.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;

/// A PostgreSQL primary and two standbys on loopback. A commit waits until the primary and one
/// standby have fsynced it.
final class PostgresServers implements AutoCloseable {
    /// Debian keeps the servers of each version here, and not on the `PATH`.
    private static final Path DEBIAN = Path.of("/usr/lib/postgresql");

    private static final String USER = "postgres";
    private static final int POLLS_MAX = 600;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final String SETTINGS =
            """
            listen_addresses = '127.0.0.1'
            unix_socket_directories = ''
            shared_buffers = 512MB
            synchronous_standby_names = 'ANY 1 (*)'
            """;

    private final Path programs;
    private final Path directory;

    /// PostgreSQL refuses to run as root.
    private final boolean needsOtherUser = System.getProperty("user.name").equals("root");

    private final String password = UUID.randomUUID().toString();
    private final FreePorts ports = new FreePorts(new Random());
    private final int port = ports.any();
    private final List<Process> servers = new ArrayList<>();

    private PostgresServers(Path programs, Path directory) {
        this.programs = programs;
        this.directory = directory;
    }

    /// The directory of `postgres` and `initdb`.
    ///
    /// @throws CommandFailure if they are not installed
    static Path programs() throws IOException {
        if (!Program.POSTGRES.isInstalled() && Files.isDirectory(DEBIAN)) {
            try (Stream<Path> versions = Files.list(DEBIAN)) {
                List<Path> found =
                        versions.map(version -> version.resolve("bin"))
                                .filter(bin ->
                                        Files.isExecutable(bin.resolve(Program.POSTGRES.command())))
                                .sorted(Comparator.comparing(Path::toString))
                                .toList();
                if (!found.isEmpty()) {
                    return found.getLast();
                }
            }
        }
        return Objects.requireNonNull(Program.POSTGRES.path().toRealPath().getParent());
    }

    static PostgresServers start() throws IOException {
        PostgresServers all =
                new PostgresServers(
                        programs(), Files.createTempDirectory("quorate-bench-postgres"));
        try {
            all.startAll();
            return all;
        } catch (IOException | RuntimeException failure) {
            all.close();
            throw failure;
        }
    }

    private void startAll() throws IOException {
        Path passwordFile = Files.writeString(directory.resolve("password"), password);
        if (needsOtherUser) {
            Program.SETPRIV.require();
            for (Path own : List.of(directory, passwordFile)) {
                Files.setOwner(
                        own,
                        own.getFileSystem()
                                .getUserPrincipalLookupService()
                                .lookupPrincipalByName("nobody"));
            }
        }
        run(
                "initdb",
                "-D",
                "1",
                "-U",
                USER,
                "--no-locale",
                "--auth=scram-sha-256",
                "--pwfile=password");
        Files.writeString(
                directory.resolve("1/postgresql.conf"), SETTINGS, StandardOpenOption.APPEND);
        servers.add(start("postgres", "-D", "1", "-p", Integer.toString(port)));
        awaitStandbys(0);
        for (String standby : List.of("2", "3")) {
            run(
                    "pg_basebackup",
                    "-D",
                    standby,
                    "-h",
                    "127.0.0.1",
                    "-p",
                    Integer.toString(port),
                    "-U",
                    USER,
                    "--checkpoint=fast",
                    "--write-recovery-conf");
            servers.add(start("postgres", "-D", standby, "-p", Integer.toString(ports.any())));
        }
        awaitStandbys(2);
    }

    private Process start(String program, String... arguments) throws IOException {
        List<String> command = new ArrayList<>();
        if (Program.SETPRIV.isInstalled()) {
            // SIGQUIT stops a server at once, also if this process is killed
            command.addAll(List.of(Program.SETPRIV.command(), "--pdeathsig=QUIT"));
        }
        if (needsOtherUser) {
            command.addAll(List.of("--reuid=nobody", "--regid=65534", "--clear-groups"));
        }
        command.add(programs.resolve(program).toString());
        command.addAll(List.of(arguments));
        ProcessBuilder builder =
                new ProcessBuilder(command)
                        .directory(directory.toFile())
                        .redirectErrorStream(true)
                        .redirectOutput(
                                ProcessBuilder.Redirect.appendTo(
                                        directory.resolve("log").toFile()));
        // the user's own settings must not lead to another server
        builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
        builder.environment().put("PGPASSWORD", password);
        return builder.start();
    }

    private void run(String program, String... arguments) throws IOException {
        if (start(program, arguments).onExit().join().exitValue() != 0) {
            throw failure(program + " has failed");
        }
    }

    private CommandFailure failure(String what) throws IOException {
        return new CommandFailure(
                "PostgreSQL did not start: %s.%n%s"
                        .formatted(
                                what,
                                new String(
                                        Files.readAllBytes(directory.resolve("log")),
                                        StandardCharsets.UTF_8)));
    }

    private void awaitStandbys(int count) throws IOException {
        String cause = "it has fewer than " + count + " standbys";
        for (int poll = 0;
                poll < POLLS_MAX && servers.stream().allMatch(Process::isAlive);
                poll++) {
            try (Connection connection = connect();
                    Statement statement = connection.createStatement();
                    ResultSet found =
                            statement.executeQuery(
                                    "SELECT count(*) FROM pg_stat_replication WHERE sync_state ="
                                            + " 'quorum'")) {
                if (found.next() && found.getInt(1) == count) {
                    return;
                }
            } catch (SQLException starting) {
                cause = String.valueOf(starting.getMessage());
            }
            UsageMeter.pause(POLL);
        }
        throw failure(cause);
    }

    /// Connects to the primary.
    Connection connect() throws SQLException {
        return DriverManager.getConnection(
                "jdbc:postgresql://127.0.0.1:" + port + "/postgres", USER, password);
    }

    /// All connections must be closed, since a server waits for them.
    @Override
    public void close() throws IOException {
        for (Process server : servers) {
            server.destroy();
            server.onExit().join();
        }
        DurableFiles.deleteTree(directory);
    }
}
