package dev.quorate.internal.listener.client;

import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.node.coordination.SharedSettings;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/// The users in the settings of the cluster. Thread-safe.
final class ClusterUsers implements UserStore {
    /// Longer than an election.
    private static final Duration CONFIRM = Duration.ofSeconds(3);

    private final SharedSettings settings;
    private final UserConfirmations confirmations;
    private final BooleanSupplier isPublished;

    ClusterUsers(
            SharedSettings settings, UserStore.Unconfirmed policy, BooleanSupplier isPublished) {
        this.isPublished = isPublished;
        this.settings = settings;
        confirmations =
                new UserConfirmations(
                        () -> settings.confirm(CONFIRM),
                        policy,
                        task -> Thread.ofVirtual().name("quorate-users").start(task),
                        System::nanoTime);
    }

    @Override
    public Map<String, String> users() {
        SortedMap<String, String> users = new TreeMap<>();
        settings.all()
                .now()
                .tailMap(PREFIX)
                .forEach((name, rules) -> {
                    if (name.startsWith(PREFIX) && !rules.isEmpty()) {
                        users.put(name.substring(PREFIX.length()), rules);
                    }
                });
        return users;
    }

    @Override
    public void save(String name, String rules) {
        settings.set(PREFIX + name, rules);
    }

    @Override
    public boolean replace(String name, String before, String after) {
        return settings.replace(PREFIX + name, before, after);
    }

    @Override
    public boolean replace(String name, String before, String after, String sharedHash) {
        return settings.replace(PREFIX + name, before, after, Credentials.publishes(sharedHash));
    }

    @Override
    public void listen(Runnable listener) {
        var _ = settings.all().listen((_, _) -> listener.run());
    }

    @Override
    public CompletableFuture<Boolean> confirm() {
        return confirmations.next();
    }

    @Override
    public String lostQuorum() {
        return settings.lostQuorum();
    }

    @Override
    public boolean isRecent() {
        return confirmations.isRecent();
    }

    @Override
    public boolean predatesClientCommands() {
        return settings.get(ClusterSettings.FIRST_VERSION).isEmpty();
    }

    @Override
    public String sharedPasswordHash() {
        return new Credentials(settings.all().now()).publishedHash();
    }

    @Override
    public boolean isPasswordPublished() {
        return isPublished.getAsBoolean();
    }

    @Override
    public String restored() {
        return settings.get(RESTORED);
    }
}
