package dev.quorate.examples.manual;

import dev.quorate.changes.ChangeFeed;
import dev.quorate.changes.FeedFilter;
import dev.quorate.changes.FeedPage;
import dev.quorate.client.QuorateClient;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/// The code of `docs/changes.md`.
final class FeedExamples {
    private FeedExamples() {}

    static void follow(QuorateClient client, Optional<String> stored, Consumer<Object> apply) {
        ChangeFeed feed = client.changes(FeedFilter.entities("account"));
        String position = stored.orElse(ChangeFeed.ALL);
        while (true) {
            FeedPage page = feed.read(position, Duration.ofSeconds(30));
            page.transactions().forEach(apply);
            position = page.position(); // store it after the changes, or together with them
        }
    }
}
