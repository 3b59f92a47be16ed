package dev.quorate.internal.rows.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.api.StorageFull;
import dev.quorate.internal.machine.GoneBack;
import dev.quorate.types.Bytes;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.rocksdb.RocksDBException;

/// Temporary failures of RocksDB, such as a full disk, do not stop the state machines.
class TemporaryFailureTest {
    @TempDir private Path directory;

    @ParameterizedTest
    @CsvSource({
        "While open a file for appending: /a.sst: Too many open files, true",
        "While appending to file: /a.sst: Disk quota exceeded, true",
        "While appending to file: /a.sst: No space left on device, true",
        "While appending to file: /a.sst: Input/output error, false",
    })
    void onlyLackOfSpaceOrDescriptorsIsTemporary(String message, boolean temporary) {
        try (RocksEngine engine = RocksEngine.open(directory)) {
            assertThat(engine.failed("flush", new RocksDBException(message)))
                    .isInstanceOf(temporary ? StorageFull.class : EngineFailure.class);
        }
    }

    @Test
    void storeIsOpenedAgainAfterATemporaryFailure() {
        try (RocksEngine engine = RocksEngine.open(directory)) {
            WriteSet lost = new WriteSet();
            lost.put(Bytes.utf8("a"), Bytes.utf8("1"));
            long write = engine.write(lost);
            engine.failed("flush", new RocksDBException("Too many open files"));

            // then it is opened again, and unflushed writes are reported as lost
            WriteSet next = new WriteSet();
            next.put(Bytes.utf8("b"), Bytes.utf8("2"));
            engine.write(next);
            assertThat(engine.get(Bytes.utf8("b"))).isEqualTo(Bytes.utf8("2"));
            engine.flush(engine.lastWrite());
            assertThat(engine.isDurable(engine.lastWrite())).isTrue();
            assertThat(engine.isDurable(write)).isFalse();
            assertThatThrownBy(() -> engine.flush(write)).isInstanceOf(GoneBack.class);
            assertThatThrownBy(() -> engine.startFlush(write)).isInstanceOf(GoneBack.class);
        }
    }
}
