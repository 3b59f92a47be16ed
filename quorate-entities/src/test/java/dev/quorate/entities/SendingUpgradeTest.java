package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.entity.Entity;
import dev.quorate.entity.EntityHandle;
import dev.quorate.entity.HandlerCode;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.node.Unique;
import dev.quorate.node.directory.ClusterCatalog;
import dev.quorate.node.directory.NodeDirectory;
import dev.quorate.node.directory.StartRefused;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A program that sends cannot have the handlers that wrote a log of cluster version 5.
class SendingUpgradeTest {
    private static final Entity<Long> SENDING =
            Entity.of("account", 0L)
                    .onWrite(Pay.class, (account, pay) -> Audit.report(account, pay));

    record Pay() implements Write<Long> {}

    private static final class Audit {
        static Long report(EntityHandle<Long> account, Pay pay) {
            account.send("account", "audit", pay);
            return 0L;
        }
    }

    @Test
    void aSendIsFoundInAClassThatAHandlerOrTimerUses() {
        Entity<Long> timed =
                Entity.of("account", 0L).onTimer(account -> Audit.report(account, new Pay()));

        assertThat(HandlerCode.senderIn(List.of(SENDING.type()))).contains(Audit.class.getName());
        assertThat(HandlerCode.senderIn(List.of(timed.type()))).contains(Audit.class.getName());
        assertThat(HandlerCode.senderIn(List.of(Unique.of("mail").entity().type()))).isEmpty();
    }

    @Test
    void aSendIsFoundInAnotherJar(@TempDir Path directory)
            throws IOException, ReflectiveOperationException {
        URL[] jars = {
            compile(
                    directory,
                    "Library",
                    "{ static void use(EntityHandle<Long> handle) { handle.start(1); } }"),
            compile(
                    directory,
                    "Program",
                    "{ public static Object type = Entity.of(\"t\", 0L).onTimer(Library::use); }")
        };
        try (URLClassLoader loader = new URLClassLoader(jars, getClass().getClassLoader())) {
            Entity<?> entity = (Entity<?>) loader.loadClass("Program").getField("type").get(null);

            assertThat(HandlerCode.senderIn(List.of(entity.type()))).contains("Library");
        }
    }

    private static URL compile(Path directory, String name, String body) throws IOException {
        Path classes = Files.createDirectory(directory.resolve(name));
        Path source =
                Files.writeString(
                        directory.resolve(name + ".java"),
                        "import dev.quorate.entity.*; public class " + name + body);
        String path =
                String.join(
                        File.pathSeparator,
                        System.getProperty("java.class.path"),
                        System.getProperty("jdk.module.path", ""),
                        directory.resolve("Library").toString());
        String[] arguments = {
            "-proc:none", "-cp", path, "-d", classes.toString(), source.toString()
        };
        StringWriter text = new StringWriter();
        PrintWriter out = new PrintWriter(text);
        int status = ToolProvider.findFirst("javac").orElseThrow().run(out, out, arguments);
        assertThat(status).as("%s", text).isZero();
        return classes.toUri().toURL();
    }

    @Test
    @Tag("full")
    void suchAProgramStartsOnlyAfterTheUpgrade(@TempDir Path directory) throws IOException {
        Quorate.startSingle(directory, Entities.of(SENDING)).close();
        setVersion(directory, 5);

        assertThatThrownBy(() -> Quorate.startSingle(directory, Entities.of(SENDING)).close())
                .isInstanceOf(StartRefused.class)
                .hasMessageContainingAll("Audit", "cluster version 5", "quorate upgrade");

        Quorate.startSingle(directory, Entities.of(Unique.of("mail").entity())).close();
        setVersion(directory, 6);
        Quorate.startSingle(directory, Entities.of(SENDING)).close();
    }

    private static void setVersion(Path directory, int version) throws IOException {
        Path file = new NodeDirectory(directory).catalog();
        ClusterCatalog old = ClusterCatalog.load(file);
        new ClusterCatalog(
                        old.cluster(),
                        old.self(),
                        old.bootEpoch(),
                        old.peers(),
                        old.founding(),
                        version)
                .save(file);
    }
}
