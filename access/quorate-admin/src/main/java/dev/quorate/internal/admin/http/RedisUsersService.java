package dev.quorate.internal.admin.http;

import dev.quorate.api.Outcome;
import dev.quorate.api.Reach;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import dev.quorate.internal.metadata.ClosedState;
import dev.quorate.internal.metadata.ClusterSettings;
import dev.quorate.internal.metadata.Credentials;
import dev.quorate.internal.metadata.MetadataCodec;
import dev.quorate.internal.metadata.ObserverRights;
import dev.quorate.internal.metadata.RevivedUsers;
import dev.quorate.internal.node.directory.PasswordFile;
import dev.quorate.metadata.MetadataEntry;
import dev.quorate.metadata.MetadataView;
import dev.quorate.node.Quorate;
import dev.quorate.types.Bytes;
import dev.quorate.types.GroupId;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/// What the admin token may do with Redis users, so that no lost password locks the operator out.
public final class RedisUsersService implements HttpService {
    private static final Duration REQUEST = Duration.ofSeconds(10);
    private static final int PASSWORD_BYTES = 32;

    private final Quorate node;

    public RedisUsersService(Quorate node) {
        this.node = node;
    }

    @Override
    public void routing(HttpRules rules) {
        AdminApi.REDIS_USER_REMOVE.serve(
                rules, (_, body) -> remove(Objects.toString(body.name(), "")));
        AdminApi.DEFAULT_USER_RESET.serve(
                rules, (_, body) -> reset(Boolean.TRUE.equals(body.keepRights())));
        AdminApi.USERS_CONFIRM.serve(rules, (_, _) -> confirm());
    }

    private Done remove(String name) {
        String setting = ClusterSettings.REDIS_USER + name;
        if (setting.equals(Credentials.DEFAULT_USER)) {
            throw new IllegalArgumentException(
                    "The Redis user default cannot be removed: replace its passwords with `quorate"
                            + " user reset-default --keep-rights`.");
        }
        String before;
        do {
            before = confirmed().settings().getOrDefault(setting, "");
            if (before.isEmpty()) {
                throw new IllegalArgumentException("There is no Redis user " + name + ".");
            }
        } while (!node.settings().replace(setting, before, ""));
        return new Done("The Redis user " + name + " was removed.");
    }

    private UsersService.ResetUser reset(boolean keepsRights) throws IOException {
        MetadataView view = confirmed();
        if (ObserverRights.isObserver(view, node.view().self())) {
            throw new IllegalArgumentException(
                    "An observer cannot change users: use another node.");
        }
        ClosedState closed = ClosedState.in(view);
        if (closed != null) {
            throw new IllegalArgumentException("No user is changed: " + closed.refusal() + ".");
        }
        requireFileInForce(view);
        byte[] random = new byte[PASSWORD_BYTES];
        new SecureRandom().nextBytes(random);
        String password = HexFormat.of().formatHex(random);
        MetadataEntry entry =
                Credentials.reset(view, Credentials.hashOf(Bytes.utf8(password)), keepsRights);
        Outcome outcome =
                node.group(GroupId.METADATA)
                        .submit(MetadataCodec.encode(entry), REQUEST, Reach.FORWARD)
                        .join();
        if (!(outcome instanceof Outcome.Applied)) {
            throw new IOException("Group 0 has not confirmed the reset: repeat it.");
        }
        var _ = node.settings().confirm(REQUEST);
        boolean hasFile =
                new Credentials(view.settings()).standing(view.topology().nodes())
                        != Credentials.Standing.NOT_CONFIGURED;
        return new UsersService.ResetUser(hasFile ? "" : password);
    }

    /// A node reads the file only at its start. A reset must not keep a password that the operator
    /// has replaced there.
    private void requireFileInForce(MetadataView view) throws IOException {
        Bytes present = PasswordFile.read(node.config());
        String published = new Credentials(view.settings()).publishedHash();
        if (!present.isEmpty() && !Credentials.hashOf(present).equals(published)) {
            throw new IllegalArgumentException(
                    "Nothing was changed: redis.password-file of this node has another password"
                        + " than the cluster, because nodes read it only at their start. Give all"
                        + " nodes the same file, restart them, and repeat this.");
        }
    }

    private Done confirm() {
        List<String> users = RevivedUsers.in(confirmed().settings());
        if (!node.settings().get(RevivedUsers.SETTING).isEmpty()) {
            node.settings().set(RevivedUsers.SETTING, "");
        }
        return new Done(
                users.isEmpty()
                        ? "No user needs a confirmation."
                        : "Confirmed: " + String.join(", ", users) + ".");
    }

    private MetadataView confirmed() {
        if (!node.settings().confirm(REQUEST)) {
            throw new IllegalArgumentException(
                    "Nothing was changed, because group 0 does not reply: see `quorate health`.");
        }
        return node.metadata().view();
    }
}
