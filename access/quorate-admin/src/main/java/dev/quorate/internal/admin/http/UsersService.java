package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRequests.UserDetails;
import dev.quorate.internal.admin.http.SecurityDocument.Done;
import java.io.IOException;
import java.util.List;

/// The users of the admin interfaces over HTTP.
public final class UsersService implements HttpService {
    private final AdminUsers users;

    public UsersService(AdminUsers users) {
        this.users = users;
    }

    /// The document at `/v1/users`.
    ///
    /// @param redisUsers the names of those that were added or changed
    /// @param unconfirmed the users whose revocation a recovery may have lost, as `admin:NAME` and
    ///   `redis:NAME`
    public record UsersDocument(
            List<AdminUsers.User> users, List<String> redisUsers, List<String> unconfirmed) {}

    /// The Redis user `default` after its reset.
    ///
    /// @param password cannot be shown again; empty if it is that of `redis.password-file`
    public record ResetUser(String password) {}

    /// A new user.
    ///
    /// @param token the credential, which cannot be shown again; empty if the user has a
    ///   certificate
    public record NewUser(String name, String token) {}

    @Override
    public void routing(HttpRules rules) {
        AdminApi.USERS.serve(
                rules,
                () -> new UsersDocument(users.all(), users.redisUsers(), users.unconfirmed()));
        AdminApi.USER_ADD.serve(rules, (_, body) -> add(body));
        AdminApi.USER_REMOVE.serve(rules, (request, _) -> remove(request.variable("name")));
    }

    private NewUser add(UserDetails body) throws IOException {
        String name = body.name();
        AdminRole role = body.role();
        if (name == null || role == null) {
            throw new IOException("\"name\" and \"role\" are needed.");
        }
        String subject = body.certificate();
        if (subject == null) {
            return new NewUser(name, users.add(name, role));
        }
        users.addWithCertificate(name, role, subject);
        return new NewUser(name, "");
    }

    private Done remove(String name) {
        users.remove(name);
        return new Done("The user " + name + " was removed.");
    }
}
