package dev.quorate.internal.listener.remote;

import dev.quorate.changes.FeedChange;
import dev.quorate.internal.listener.client.ConnectionContext;
import dev.quorate.internal.listener.client.Users;
import dev.quorate.internal.listener.request.AccessRules;
import dev.quorate.internal.listener.request.CommandSpec;
import dev.quorate.internal.listener.request.RefusedException;
import dev.quorate.internal.listener.resp.Reply;
import dev.quorate.internal.remote.RemoteCaller;
import dev.quorate.types.Bytes;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;

/// The user of one command `Q.*`. Commands such as `Q.AWAIT` name no lock, so the node asks for
/// that right later. This class keeps those names, and checks them again while the command waits.
/// Thread-safe.
public final class CallerRights implements RemoteCaller {
    private static final List<Bytes> CLAIM = List.of(Bytes.utf8("q.claim"));

    private final Users users;
    private final ConnectionContext session;
    private final String user;
    private final CommandSpec spec;
    private final List<Bytes> request;
    private final Set<String> granted = new ConcurrentSkipListSet<>();

    CallerRights(Users users, ConnectionContext session, CommandSpec spec, List<Bytes> request) {
        this.users = users;
        this.session = session;
        this.user = session.user();
        this.spec = spec;
        this.request = request;
    }

    @Override
    public String user() {
        return user;
    }

    @Override
    public boolean mayWrite(String key) {
        granted.add(key); // first, so that a concurrent revocation finds it
        if (allows(key)) {
            return true;
        }
        granted.remove(key);
        users.log()
                .add(new RefusedException.Denial(RefusedException.Reason.KEY, key), user, session);
        return false;
    }

    /// The number of the client's connection.
    long connection() {
        return session.id();
    }

    /// Whether the user may read a name such as `setting/log.level`, by the rules in force now.
    boolean mayRead(String name) {
        AccessRules rules = users.find(user);
        return rules != null
                && rules.mayFollow(spec, request, /* isOfStore= */ false, Bytes.utf8(name));
    }

    /// Whether the user may get any Redis key from the feed.
    boolean mayFollowKeys() {
        AccessRules rules = users.find(user);
        return rules != null && rules.mayFollow(spec, request, /* isOfStore= */ true, null);
    }

    /// Whether the user may get a change from the feed, by the rules in force now.
    boolean mayFollow(FeedChange change) {
        AccessRules rules = users.find(user);
        boolean isOfStore = change.entity().isEmpty();
        Bytes name =
                isOfStore
                        ? Bytes.wrap(change.key().toByteArray())
                        : Bytes.utf8(change.entity() + ":" + change.key());
        return rules != null && rules.mayFollow(spec, request, isOfStore, name);
    }

    /// The error if a right that [#mayWrite] has granted is lost; otherwise null.
    public @Nullable Reply revoked() {
        for (String key : granted) {
            if (!allows(key)) {
                return AccessRules.denied(key, "write").reply();
            }
        }
        return null;
    }

    /// The selector that has allowed a claim need not allow the commands of its session.
    private boolean allows(String key) {
        AccessRules rules = users.find(user);
        return rules != null
                && (rules.mayWrite(spec, request, key)
                        || rules.mayWrite(RemoteCommands.CLAIM.spec(), CLAIM, key));
    }
}
