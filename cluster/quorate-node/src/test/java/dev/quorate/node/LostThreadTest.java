package dev.quorate.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.api.Reach;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// A node that has lost one of its threads fails as a whole, so that it can be started again.
class LostThreadTest {
    @TempDir Path directory;

    @Test
    void nodeFailsWhenOneOfItsThreadsEndsWithAnError() throws Exception {
        try (Quorate node = Quorate.startSingle(directory, group -> new Fatal())) {
            // when
            var _ =
                    node.group(new GroupId(1))
                            .submit(Bytes.utf8("!"), Duration.ofSeconds(1), Reach.FORWARD);

            // then
            assertThat(node.ended().get(60, TimeUnit.SECONDS))
                    .isInstanceOfSatisfying(
                            Lifecycle.Failed.class,
                            failed -> assertThat(failed.reason()).contains("as asked"));
            assertThat(node.lifecycle().alive()).isFalse();
        }
    }

    /// Registers whose failure ends the thread that runs them.
    private static final class Fatal extends Registers {
        private boolean failed;

        @Override
        public List<Bytes> apply(List<Command> commands) {
            failed = commands.stream().anyMatch(one -> one.command().equals(Bytes.utf8("!")));
            return super.apply(commands);
        }

        @Override
        public void close() {
            if (failed) {
                throw new OutOfMemoryError("as asked");
            }
        }
    }
}
