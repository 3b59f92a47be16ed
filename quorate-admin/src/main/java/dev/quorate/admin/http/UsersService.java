package dev.quorate.admin.http;

import dev.quorate.admin.http.AdminRequests.UserDetails;
import dev.quorate.admin.http.SecurityDocument.Done;
import java.io.IOException;
import java.util.List;

/// The users of the admin interfaces over HTTP.
public final class UsersService implements HttpService {
    private final AdminUsers users;

    public UsersService(AdminUsers users) {
        this.users = users;
    }

    /// The document at `/v1/users`.
    public record UsersDocument(List<AdminUsers.User> users) {}

    /// A new user.
    ///
    /// @param token the credential, which cannot be shown again; empty if the user has a
    ///   certificate
    public record NewUser(String name, String token) {}

    @Override
    public void routing(HttpRules rules) {
        AdminApi.USERS.serve(rules, () -> new UsersDocument(users.all()));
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
