package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Job queues run on the plain port with their default settings, so with keys in many slots. Needs
/// the packages python3-celery and ruby-sidekiq.
abstract class JobQueueCases {
    @ParameterizedTest
    @CsvSource({"/usr/bin/python3, celery_jobs.py", "ruby, sidekiq_jobs.rb"})
    void jobsAreProcessed(String interpreter, String file, @TempDir Path directory)
            throws IOException {
        String plain = ClientLibrariesIT.emptyCluster().ready().nodes().getFirst().plain();
        ClientScript.install("/" + file, directory.resolve(file));
        Path errors = directory.resolve("errors");
        try (ClientScript script =
                new ClientScript(
                        directory,
                        errors,
                        List.of("env", "REDIS_URL=redis://" + plain, interpreter, file))) {
            script.awaitEnd();
        }
        assertThat(Files.readString(errors)).doesNotContain("CROSSSLOT", "ERR ", "EXECABORT");
    }
}
