package dev.quorate.internal.kv.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.types.ClusterVersion;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/// Scripts can store the text of an error, so it must not depend on the machine.
@Isolated
class LocaleTest {
    @Test
    void repliesDoNotDependOnTheDefaultLocale() {
        String line =
                "lua for i = 1, 1025 do redis.call('SADD', '@' .. i, 1) redis.call('INCRBYFLOAT',"
                        + " '@f', 0.5) end";
        String usual = new Transcript(ClusterVersion.V3).apply(line);
        Locale before = Locale.getDefault();
        try {
            for (String tag : List.of("ar-EG", "tr-TR")) {
                Locale.setDefault(Locale.forLanguageTag(tag));
                assertThat(new Transcript(ClusterVersion.V3).apply(line)).isEqualTo(usual);
            }
        } finally {
            Locale.setDefault(before);
        }
    }
}
