package dev.quorate.internal.wire;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.wire.FrameType.LaneClass;
import dev.quorate.internal.wire.FrameType.Resend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// The table in `docs/formats/wire.md` is equal to the frame types in the code.
class WirePageTest {
    private static final Path PAGE = Path.of("../../docs/formats/wire.md");
    // number, name, lane, longest, again
    private static final Pattern ROW =
            Pattern.compile("\\| (\\d+) \\| ([^|]+) \\| ([^|]+) \\| ([^|]+) \\| (yes|no) \\|");

    @Test
    void everyFrameTypeIsDocumented() throws IOException {
        Map<Integer, String> documented = new TreeMap<>();
        for (String line : Files.readAllLines(PAGE)) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                documented.put(
                        Integer.valueOf(row.group(1)),
                        String.join(
                                ", ", row.group(3).strip(), row.group(4).strip(), row.group(5)));
            }
        }
        Map<Integer, String> known = new TreeMap<>();
        for (FrameType type : FrameType.values()) {
            known.put(type.number(), describe(type));
        }
        assertThat(documented).isEqualTo(known);
    }

    private static String describe(FrameType type) {
        String lane =
                switch (type.laneClass()) {
                    case LaneClass.URGENT -> "0";
                    case LaneClass.BY_GROUP -> "by group";
                    case LaneClass.BY_REQUEST -> "by request";
                };
        String longest =
                type.bytesMax() == PeerCodec.FRAME_BYTES_MAX
                        ? "4 MiB"
                        : String.format(Locale.ROOT, "%,d", type.bytesMax());
        return String.join(", ", lane, longest, type.resend() == Resend.SAFE ? "yes" : "no");
    }
}
