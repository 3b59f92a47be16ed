package dev.quorate.internal.kv.type;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.quorate.internal.rows.keyspace.RefusedWrite;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegistersTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100, 1_000, 3_000, 200_000})
    void bothFormsKeepTheEstimate(int elements) {
        Registers registers = new Registers();
        IntStream.range(0, elements).forEach(i -> registers.add(Bytes.utf8("element " + i)));
        Registers read = new Registers();
        read.merge(registers.encode());

        assertThat(read.encode()).isEqualTo(registers.encode());
        assertThat(read.estimate()).isCloseTo(elements, withinPercentage(3));
        assertThat(read.encode().length() < 3_100).isEqualTo(elements <= 1_000);
    }

    @Test
    void damagedStringsAreRefused() {
        String header = "HYLL\1" + "\0".repeat(11);
        for (String damaged :
                List.of(
                        "",
                        "HYLL",
                        header,
                        header + "\177",
                        header + "\177\177".repeat(5_000),
                        "HYLL" + "\0".repeat(50))) {
            assertThatThrownBy(() -> new Registers().merge(Bytes.utf8(damaged)))
                    .isInstanceOf(RefusedWrite.class);
        }
    }
}
