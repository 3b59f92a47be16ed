package dev.quorate.internal.kvsim.store;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.api.ReadLevel;
import dev.quorate.internal.kvsim.cluster.StoreProcess;
import dev.quorate.internal.listener.client.SharedPassword;
import dev.quorate.internal.listener.client.UserStore;
import dev.quorate.internal.listener.client.Users;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.SettingVersions;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.ReplicatedGroup;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;

/// The production classes that decide about the password of `default` in one process. Methods that
/// change users block.
final class CredentialNode implements UserStore {
    private static final Duration REQUEST = Duration.ofSeconds(2);

    final StoreProcess process;
    final String file;
    private final SharedPassword password;
    private final Users users;
    private String published = "";

    /// Group 0 has not replied, so a change may or may not be applied.
    static final class Unanswered extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    CredentialNode(StoreProcess process, String file) {
        this.process = process;
        this.file = file;
        password =
                new SharedPassword(process.node, zero(), process.node::metadata, Bytes.utf8(file));
        users = new Users(this, Bytes.utf8(file), () -> {});
        process.after(0, password::update);
    }

    /// Does what the listeners of a real node's settings do.
    void follow() {
        String now = settings().getOrDefault(ClusterSettings.REDIS_PASSWORD, "");
        if (!now.equals(published)) {
            published = now;
            process.after(0, password::update);
        }
    }

    boolean accepts(String shown) {
        var _ = users.confirm();
        return Objects.requireNonNull(users.find(Users.DEFAULT)).accepts(Bytes.utf8(shown));
    }

    void change(String... rules) {
        try {
            users.change(Users.DEFAULT, List.of(rules));
        } catch (RefusedException refused) {
            throw new IllegalStateException(refused);
        }
    }

    void restore(SortedMap<String, String> saved) {
        for (String name : Credentials.restoreOrder(saved)) {
            Map<String, String> present;
            do {
                present = confirmed().settings();
            } while (!swap(
                    name,
                    present.getOrDefault(name, ""),
                    new Credentials(present).restored(name, saved),
                    new Credentials(present).publishedHash()));
        }
    }

    void reset(String otherPassword) {
        commit(
                Credentials.reset(
                        confirmed(),
                        Credentials.hashOf(Bytes.utf8(otherPassword)),
                        /* keepsRights= */ false));
    }

    private boolean swap(String name, String before, String after, String sharedHash) {
        MetadataView view = confirmed();
        MetadataEntry change =
                SettingVersions.versioned(
                        new MetadataEntry.SetClusterSetting(name, after),
                        SettingVersions.of(name, view));
        return view.settings().getOrDefault(name, "").equals(before)
                && Credentials.publishes(sharedHash).test(view.settings())
                && (before.equals(after) || commit(change));
    }

    private boolean commit(MetadataEntry entry) {
        Outcome outcome =
                process.join(zero().submit(MetadataCodec.encode(entry), REQUEST, Reach.FORWARD));
        if (outcome instanceof Outcome.Unknown) {
            throw new Unanswered();
        }
        var _ = confirmed();
        return outcome instanceof Outcome.Applied;
    }

    private MetadataView confirmed() {
        Outcome read =
                process.join(zero().ask(Bytes.EMPTY, ReadLevel.LINEARIZABLE, REQUEST, Reach.HERE));
        if (read instanceof Outcome.Applied applied
                && process.node.metadata().index() >= applied.at().index()) {
            return process.node.metadata();
        }
        throw new Unanswered();
    }

    private ReplicatedGroup zero() {
        return process.node.group(GroupId.METADATA);
    }

    private Map<String, String> settings() {
        return process.node.metadata().settings();
    }

    @Override
    public Map<String, String> users() {
        String rules = settings().getOrDefault(Credentials.DEFAULT_USER, "");
        return rules.isEmpty() ? Map.of() : Map.of(Users.DEFAULT, rules);
    }

    @Override
    public boolean replace(String name, String before, String after, String sharedHash) {
        return swap(PREFIX + name, before, after, sharedHash);
    }

    @Override
    public void save(String name, String rules) {
        commit(new MetadataEntry.SetClusterSetting(PREFIX + name, rules));
    }

    @Override
    public void listen(Runnable listener) {}

    @Override
    public String sharedPasswordHash() {
        return new Credentials(settings()).publishedHash();
    }

    @Override
    public boolean isPasswordPublished() {
        return password.isPublished();
    }
}
