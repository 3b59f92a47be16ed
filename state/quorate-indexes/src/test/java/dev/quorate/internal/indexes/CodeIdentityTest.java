package dev.quorate.internal.indexes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.entities.ClassPathHash;
import dev.quorate.internal.mapping.TypeGraph;
import dev.quorate.internal.types.Hash64;
import dev.quorate.types.Bytes;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CodeIdentityTest {
    @TempDir Path directory;

    enum Stage {
        PAID
    }

    record Order(List<Stage> stages) {}

    @Test
    void theHashOfATypeIncludesTheClassesOfItsFields() {
        assertThat(CodeIdentity.ofClasses(Order.class) - CodeIdentity.ofClasses(Stage.class))
                .isEqualTo(Hash64.of(Bytes.wrap(TypeGraph.classFileOf(Order.class))));
    }

    @Test
    void onlyCodeChangesTheHashOfAClassPath() throws IOException {
        String path = directory + File.pathSeparator + directory.resolve("missing.jar");
        Files.writeString(directory.resolve("Helper.class"), "one");
        writeJar("one");
        String first = ClassPathHash.ofClassPath(path);
        Files.writeString(directory.resolve("node.log"), "a line");
        assertThat(ClassPathHash.ofClassPath(path)).isEqualTo(first);

        writeJar("two");
        String second = ClassPathHash.ofClassPath(path);
        Files.writeString(directory.resolve("Helper.class"), "two");
        assertThat(List.of(first, second, ClassPathHash.ofClassPath(path))).doesNotHaveDuplicates();
    }

    private void writeJar(String content) throws IOException {
        try (ZipOutputStream out =
                new ZipOutputStream(Files.newOutputStream(directory.resolve("library.jar")))) {
            out.putNextEntry(new ZipEntry("Library.class"));
            out.write(content.getBytes(StandardCharsets.UTF_8));
        }
    }
}
