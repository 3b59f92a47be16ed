package dev.quorate.admin.http;

import dev.quorate.admin.http.SecurityDocument.Done;
import io.helidon.http.Status;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.HttpService;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The users of the admin interfaces over HTTP.
///
/// ```text
/// GET  /v1/users
/// POST /v1/users {"name", "role", "certificate"?}      POST /v1/users/NAME/remove
/// ```
public final class UsersService implements HttpService {
    /// Path prefix of the service.
    static final String PATH = "/v1/users";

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

    /// Body of a request.
    record UserBody(
            @Nullable String name, @Nullable AdminRole role, @Nullable String certificate) {}

    @Override
    public void routing(HttpRules rules) {
        rules.get(
                        "/",
                        (_, response) ->
                                ChangeHandler.send(
                                        response, Status.OK_200, new UsersDocument(users.all())))
                .post("/", new ChangeHandler((_, body) -> add(body)))
                .post(
                        "/{name}/remove",
                        new ChangeHandler((request, _) ->
                                remove(request.path().pathParameters().get("name"))));
    }

    private NewUser add(String text) throws IOException {
        UserBody body = ReportJson.read(text, UserBody.class);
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
