package dev.quorate.internal.storage.files;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.jimfs.Configuration;
import com.google.common.jimfs.Jimfs;
import dev.quorate.internal.storage.files.DurableFiles.Readers;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
    @TempDir private Path directory;

    @Test
    @DisabledOnOs(OS.WINDOWS)
    void aSecretIsPrivateAlsoAfterACrashHasLeftAPublicDraft() throws IOException {
        Path home = directory.resolve("above/home");
        DurableFiles.createPrivateDirectory(home);
        DurableFiles.writeNew(home.resolve("key.new"), Bytes.utf8("torn"), Readers.ALL);
        DurableFiles.replace(home.resolve("key"), Bytes.utf8("secret"), Readers.OWNER);
        assertThat(home.toFile().list()).containsExactly("key");
        assertThat(PosixFilePermissions.toString(DurableFiles.permissionsOf(home)))
                .isEqualTo("rwx------");
        assertThat(PosixFilePermissions.toString(DurableFiles.permissionsOf(home.resolve("key"))))
                .isEqualTo("rw-------");
    }

    @Test
    void withAccessControlListsOnlyTheOwnerHasRights() throws IOException {
        try (FileSystem windows =
                Jimfs.newFileSystem(
                        Configuration.windows().toBuilder()
                                .setAttributeViews("basic", "acl")
                                .build())) {
            Path home = windows.getPath("C:\\data\\node");
            DurableFiles.createPrivateDirectory(home);
            DurableFiles.replace(home.resolve("key"), Bytes.utf8("old"), Readers.OWNER);
            DurableFiles.replace(home.resolve("key"), Bytes.utf8("new"), Readers.OWNER);
            assertThat(Files.readString(home.resolve("key"))).isEqualTo("new");
            for (Path path : List.of(home, home.resolve("key"))) {
                assertThat(Files.getFileAttributeView(path, AclFileAttributeView.class).getAcl())
                        .extracting(AclEntry::principal)
                        .containsExactly(Files.getOwner(path));
            }
        }
    }

    @Test
    void aReplacementThatFailsLeavesNoDraft() throws IOException {
        Path taken = Files.createDirectories(directory.resolve("name/content")).getParent();
        assertThatThrownBy(() -> DurableFiles.replace(taken, Bytes.utf8("x"), Readers.ALL))
                .isInstanceOf(IOException.class);
        assertThat(directory.toFile().list()).containsExactly("name");
    }
}
