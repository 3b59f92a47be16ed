package dev.quorate.app.output;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.internal.admin.http.LocksService;
import dev.quorate.internal.metadata.NodeBoot;
import dev.quorate.metadata.ClientChange;
import dev.quorate.metadata.Founding;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataState;
import dev.quorate.metadata.NodeInfo;
import dev.quorate.metadata.RegistryChange;
import dev.quorate.metadata.RegistryKey;
import dev.quorate.metadata.UnknownFields;
import dev.quorate.types.Bytes;
import dev.quorate.types.ClusterId;
import dev.quorate.types.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The output of `quorate locks`.
class LocksTableTest {
    private static final NodeId NODE = new NodeId(1);

    private MetadataState state = MetadataState.EMPTY;

    private void apply(MetadataEntry entry) {
        state = state.apply(state.index() + 1, 0, entry).state();
    }

    private void claim(long number, String name, String value) {
        long session = state.view().registry().clients().lastSession();
        apply(
                new ClientChange.Claim(
                        "shop",
                        session,
                        number,
                        "lock",
                        name,
                        Bytes.utf8(value),
                        NODE,
                        UnknownFields.NONE));
    }

    private List<String> lines(String name) {
        return LocksTable.of(LocksService.list(state.view(), 1_000_000, name))
                .lines()
                .map(line -> line.strip().replaceAll(" +", " "))
                .toList();
    }

    @Test
    void nodesAndClientsAreListedInTheOrderOfTheirQueue() {
        NodeBoot boot = new NodeBoot(NODE, 0);
        apply(
                Founding.batch(
                        new ClusterId(1, 2), List.of(NodeInfo.joining(NODE, "h:1", "")), 1, 1));
        apply(new ClientChange.Open("shop", 1, 5_000_000));
        claim(1, "report", "a");
        apply(new RegistryChange.KeepSession(boot, 15_000_000));
        apply(new RegistryChange.Put(new RegistryKey("lock", "report", "m"), Bytes.EMPTY, boot, 0));
        apply(new ClientChange.Hold("shop", "report", "h", 0, 3_000_000, 0));
        claim(2, "other", "");

        assertThat(lines("report"))
                .containsSubsequence(
                        "Claims: 2",
                        "lock report holds 3 shop#2 4000 ms a",
                        "lock report waits 5 n1 14000 ms -",
                        "Timed locks: 1",
                        "report 6 shop h 2000 ms",
                        "Sessions of clients: 1");
        assertThat(lines("")).contains("Claims: 3");
        assertThat(lines("none").getFirst()).startsWith("There is no lock");
    }

    @Test
    void aNameWithControlCharactersStaysOnItsLine() {
        apply(new ClientChange.Open("shop", 1, 5_000_000));
        claim(1, "a\nb\u001b[2J", "c\nd");

        assertThat(lines(""))
                .filteredOn(line -> !line.isEmpty())
                .hasSize(4)
                .noneMatch(line -> line.contains("\u001b"));
    }
}
