package dev.quorate.app;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.ChangesGoneException;
import dev.quorate.changes.FeedChange;
import dev.quorate.changes.FeedFilter;
import dev.quorate.changes.FeedPage;
import dev.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Copies the accounts from the change feed. Each change must be a state that the account has had.
final class SoakFeed {
    private static final Pattern ACCOUNT =
            Pattern.compile("\\{\"balance\":(\\d+),\"writes\":(\\d+)}");

    private final SoakCalls calls;

    /// The balances of each account, by its number of writes.
    private final Map<String, NavigableMap<Integer, Long>> seen = new TreeMap<>();

    private final Map<String, Integer> writes = new TreeMap<>();
    private String position = ChangeFeed.ALL;

    SoakFeed(SoakCalls calls) {
        this.calls = calls;
    }

    void step(QuorateClient client) {
        try {
            FeedPage page =
                    client.changes(FeedFilter.entities("account"))
                            .read(position, Duration.ofSeconds(2));
            page.transactions()
                    .forEach(transaction ->
                            transaction
                                    .changes()
                                    .forEach(change -> apply(change, transaction.isSnapshot())));
            position = page.position();
        } catch (ChangesGoneException hole) {
            SoakRun.print("the feed begins again: " + hole.getMessage());
            writes.clear();
            position = ChangeFeed.ALL;
        } catch (RuntimeException failure) {
            calls.tolerate(failure);
        }
    }

    private void apply(FeedChange change, boolean isSnapshot) {
        String key = change.key().toString();
        Matcher account = ACCOUNT.matcher(String.valueOf(change.value()));
        assertThat(account.matches()).as("%s", change).isTrue();
        int number = Integer.parseInt(account.group(2));
        long balance = Long.parseLong(account.group(1));
        // the changes after a snapshot may begin before it
        if (!isSnapshot) {
            assertThat(number)
                    .as("the next write of %s in the feed", key)
                    .isLessThanOrEqualTo(writes.getOrDefault(key, 0) + 1);
        }
        writes.put(key, number);
        assertThat(seen.computeIfAbsent(key, _ -> new TreeMap<>()).put(number, balance))
                .as("%s", change)
                .isIn(null, balance);
    }

    /// Reads up to the last write of these accounts, and compares all that it has seen of them.
    void verify(QuorateClient client, Map<String, List<Long>> histories) {
        histories.forEach((key, balances) -> {
            long beganNanos = System.nanoTime();
            while (writes.getOrDefault(key, 0) != balances.size() - 1) {
                assertThat(Duration.ofNanos(System.nanoTime() - beganNanos))
                        .as("the wait for the last write of %s", key)
                        .isLessThan(SoakRun.LIMIT);
                step(client);
            }
            seen.getOrDefault(key, new TreeMap<>())
                    .forEach((number, balance) ->
                            assertThat(balance)
                                    .as("write %d of %s in the feed", number, key)
                                    .isEqualTo(balances.get(number)));
        });
    }
}
