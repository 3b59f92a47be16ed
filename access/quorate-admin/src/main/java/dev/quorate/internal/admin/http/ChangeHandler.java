package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.files.FileErrors;
import dev.quorate.internal.admin.http.SecurityDocument.Problem;
import dev.quorate.node.MembershipRefused;
import dev.quorate.node.RejectedException;
import dev.quorate.node.UnknownException;
import dev.quorate.node.identity.SecurityRefused;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;

/// Handles requests that change the cluster. They are answered with JSON.
record ChangeHandler(Change change) implements HttpRules.RouteHandler {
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
            String body = request.body();
            send(response, HttpResponseStatus.OK, change.apply(request, body));
        } catch (MembershipRefused | SecurityRefused e) {
            send(
                    response,
                    HttpResponseStatus.CONFLICT,
                    new Problem(String.valueOf(e.getMessage())));
        } catch (RejectedException e) {
            // the position in a batch means nothing to the user
            String cause = String.valueOf(e.getMessage()).replaceFirst(BATCH, "");
            send(response, HttpResponseStatus.CONFLICT, new Problem(cause));
        } catch (UnknownException e) {
            send(
                    response,
                    HttpResponseStatus.GATEWAY_TIMEOUT,
                    new Problem("The result is unknown: " + e.getMessage()));
        } catch (IOException | IllegalArgumentException e) {
            String sentence = FileErrors.sentence(e);
            send(
                    response,
                    HttpResponseStatus.BAD_REQUEST,
                    new Problem(sentence != null ? sentence : String.valueOf(e.getMessage())));
        }
    }

    static void send(ServerResponse response, HttpResponseStatus status, Object document) {
        response.status(status)
                .header("Content-Type", "application/json")
                .header("Cache-Control", "no-store")
                .send(ReportJson.write(document));
    }
}
