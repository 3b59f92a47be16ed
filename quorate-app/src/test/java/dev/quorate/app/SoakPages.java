package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.client.QuorateClient;
import dev.quorate.message.Read;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;

/// Reads the declined orders page by page, while further ones are placed. Its token outlives
/// faults, moves and deployments.
final class SoakPages {
    record Declined(String token) implements Read<Keys> {}

    record Keys(List<String> keys, String next) {}

    private final SoakCalls calls;

    /// The item of each declined order.
    private final Map<String, String> items = new HashMap<>();

    private final SequencedSet<String> seen = new LinkedHashSet<>();

    /// The orders that were acknowledged before the first page.
    private Set<String> expected = Set.of();

    private String token = "";
    private int pages;

    SoakPages(SoakCalls calls) {
        this.calls = calls;
    }

    void placed(String key, String item) {
        items.put(key, item);
    }

    void readNext(QuorateClient client) {
        if (token.isEmpty()) {
            expected = Set.copyOf(items.keySet());
            seen.clear();
        }
        Keys page = calls.call(() -> client.call(new Declined(token)));
        pages++;
        page.keys()
                .forEach(key ->
                        assertThat(seen.add(key)).as("%s is on one page only", key).isTrue());
        token = page.next();
        if (token.isEmpty()) {
            assertThat(seen).containsAll(expected).isSubsetOf(items.keySet());
            assertThat(seen.stream().map(items::get).toList())
                    .as("the order of the pages")
                    .isSorted();
        }
    }

    /// Reads the whole list.
    void verify(QuorateClient client) {
        token = "";
        do {
            readNext(client);
        } while (!token.isEmpty());
        SoakRun.print("%d pages of %d declined orders".formatted(pages, items.size()));
    }
}
