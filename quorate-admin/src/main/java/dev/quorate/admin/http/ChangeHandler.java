package dev.quorate.admin.http;

import dev.quorate.admin.files.FileErrors;
import dev.quorate.admin.http.SecurityDocument.Problem;
import dev.quorate.node.MembershipRefused;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.node.identity.SecurityRefused;
import io.helidon.http.HeaderNames;
import io.helidon.http.Status;
import io.helidon.webserver.http.Handler;
import io.helidon.webserver.http.ServerRequest;
import io.helidon.webserver.http.ServerResponse;
import java.io.IOException;

/// Handles requests that change the cluster. They are answered with JSON.
record ChangeHandler(Change change) implements Handler {
    /// A change.
    interface Change {
        /// Executes the request.
        ///
        /// @param body may be blank
        Object apply(ServerRequest request, String body) throws IOException;
    }

    private static final String BATCH = "^(entry \\d+ of the batch: )+";

    @Override
    public void handle(ServerRequest request, ServerResponse response) {
        try {
            String body = request.content().hasEntity() ? request.content().as(String.class) : "";
            request.context().register(new AuditLog.Body(body));
            send(response, Status.OK_200, change.apply(request, body));
        } catch (MembershipRefused | SecurityRefused e) {
            send(response, Status.CONFLICT_409, new Problem(String.valueOf(e.getMessage())));
        } catch (RejectedException e) {
            // the position in a batch means nothing to the user
            String cause = String.valueOf(e.getMessage()).replaceFirst(BATCH, "");
            send(response, Status.CONFLICT_409, new Problem(cause));
        } catch (UnknownException e) {
            send(
                    response,
                    Status.GATEWAY_TIMEOUT_504,
                    new Problem("The result is unknown: " + e.getMessage()));
        } catch (IOException | IllegalArgumentException e) {
            String sentence = FileErrors.sentence(e);
            send(
                    response,
                    Status.BAD_REQUEST_400,
                    new Problem(sentence != null ? sentence : String.valueOf(e.getMessage())));
        }
    }

    static void send(ServerResponse response, Status status, Object document) {
        response.status(status)
                .header(HeaderNames.CONTENT_TYPE, "application/json")
                .header(HeaderNames.CACHE_CONTROL, "no-store")
                .send(ReportJson.write(document));
    }
}
