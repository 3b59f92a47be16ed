package dev.quorate.internal.service;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.types.ClusterVersion;
import dev.quorate.service.Codec;
import dev.quorate.service.OldFields;
import dev.quorate.types.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

class DataVersionTest {
    /// Writes the cluster version for which it was chosen.
    private record Versioned(int version) implements ExactCodec<String> {
        @Override
        public Bytes encode(String value) {
            return Bytes.utf8(value + version);
        }

        @Override
        public String decode(Bytes encoded) {
            return encoded.toUtf8();
        }

        @Override
        public Codec<String> inClusterVersion(int next) {
            return new Versioned(next);
        }
    }

    @Test
    void aCommandHasTheFormatOfTheClusterVersionInItsEntry() {
        for (int version : List.of(ClusterVersion.V5, ClusterVersion.V6, ClusterVersion.V7)) {
            int field = OldFields.of(3, version);
            assertThat(DataVersion.codec(new Versioned(0), field).encode("v").toUtf8())
                    .isEqualTo("v" + version);
            assertThat(DataVersion.serviceVersion(field)).isEqualTo(3);
        }
    }
}
