package dev.quorate.internal.backups.objects;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.types.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Locations as users write them, and objects in a directory.
class TargetAddressTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"s3://bucket/a/é", "S3://bucket/a/é/", " s3://bucket//a/é\r\n"})
    void aBucketHasOneSpelling(String text) {
        assertThat(TargetAddress.parse(text, null).absolute().location())
                .isEqualTo("s3://bucket/a/é");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s3://",
                "s3://id:hunter2@bucket/a",
                "s3://bucket/a?key=hunter2",
                "https://hunter2@host/a",
                "s3://Bucket",
                "s3://bucket/../a"
            })
    void otherUrlsAreRefusedAndNotRepeated(String text) {
        assertThatThrownBy(() -> TargetAddress.parse(text, null))
                .hasMessageContaining("s3://BUCKET/PREFIX")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void anObjectInADirectoryIsCreatedOnceAndNeverCreatesTheDirectory() throws IOException {
        ObjectStore store = TargetAddress.of(directory.resolve("backups")).open();
        assertThatThrownBy(() -> store.create("b", Bytes.EMPTY))
                .hasMessageContaining("mount its disk");
        store.createFolder();

        assertThat(store.create("b", Bytes.utf8("first"))).isTrue();
        assertThat(store.create("b", Bytes.utf8("second"))).isFalse();
        assertThat(store.create("b", Bytes.utf8("first"))).as("a retry").isTrue();
        assertThat(store.create("a", Bytes.EMPTY)).isTrue();
        Path torn = Files.createFile(directory.resolve("backups/.writing-1"));

        assertThat(store.read("b")).isEqualTo(Bytes.utf8("first"));
        assertThat(store.list()).extracting(ObjectStore.Listed::name).containsExactly("a", "b");
        assertThat(store.list("a", 1)).extracting(ObjectStore.Listed::name).containsExactly("b");
        store.abortWrites(0, _ -> true);
        assertThat(torn).exists();
        store.abortWrites(Long.MAX_VALUE, _ -> true);
        assertThat(torn).doesNotExist();
    }
}
