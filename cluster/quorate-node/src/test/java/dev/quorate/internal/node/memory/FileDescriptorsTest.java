package dev.quorate.internal.node.memory;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Division of the file descriptors between clients, storage and links.
class FileDescriptorsTest {
    @ParameterizedTest
    @ValueSource(longs = {300, 400, 1024, 65_536, 1_000_000_000, Long.MAX_VALUE})
    void sumOfTheSharesIsBelowTheLimit(long limit) {
        FileDescriptors descriptors = new FileDescriptors(limit, 120);
        assertThat(descriptors.forClients()).isPositive();
        assertThat(120L + descriptors.forStore() + descriptors.forClients()).isLessThan(limit);
    }

    @Test
    void oneClientIsServedWithoutFreeDescriptors() {
        assertThat(new FileDescriptors(100, 100).forClients()).isEqualTo(1);
    }

    @Test
    void thisProcessHasALimit() {
        FileDescriptors now = FileDescriptors.now();
        assertThat(now.limit()).isGreaterThan(now.open());
    }
}
