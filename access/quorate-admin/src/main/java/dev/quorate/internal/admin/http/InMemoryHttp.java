package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.SecurityDocument.Problem;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.nio.charset.StandardCharsets;

/// Gives requests to the routes without a socket, and without a role check. Thread-safe.
final class InMemoryHttp {
    private final HttpRules rules;

    /// A request to the admin interface.
    ///
    /// @param target path and query, URL-encoded
    /// @param hasActionHeader whether it has [AdminRoutes#ACTION_HEADER]
    record HttpCall(String method, String target, boolean hasActionHeader, String body) {
        static HttpCall get(String target) {
            return new HttpCall("GET", target, false, "");
        }

        /// Whether its route has [AdminRoute.Trait#GIVES_ACCESS].
        boolean givesAccess() {
            try {
                String path = ServerRequest.of(method, target, new DefaultHttpHeaders(), "").path();
                AdminRoute<?, ?> route = AdminApi.find(method, path);
                return route != null && route.has(AdminRoute.Trait.GIVES_ACCESS);
            } catch (IllegalArgumentException _) {
                return false; // no route gets a malformed URL
            }
        }
    }

    /// The reply to an [HttpCall].
    record HttpAnswer(int status, String contentType, String body) {
        static HttpAnswer problem(HttpResponseStatus status, String sentence) {
            return new HttpAnswer(
                    status.code(), "application/json", ReportJson.write(new Problem(sentence)));
        }
    }

    InMemoryHttp(HttpService routes) {
        rules = new HttpRules().register(routes);
    }

    /// Runs the route on the calling thread.
    HttpAnswer execute(HttpCall call) {
        HttpHeaders headers = new DefaultHttpHeaders();
        if (call.hasActionHeader()) {
            headers.set(AdminRoutes.ACTION_HEADER, "1");
        }
        ServerRequest request;
        try {
            request = ServerRequest.of(call.method(), call.target(), headers, call.body());
        } catch (IllegalArgumentException _) {
            return HttpAnswer.problem(HttpResponseStatus.BAD_REQUEST, "The URL is malformed.");
        }
        ServerResponse response = new ServerResponse();
        rules.handle(request, response);
        return new HttpAnswer(
                response.status().code(),
                response.headers().get("Content-Type", "text/plain"),
                new String(response.body(), StandardCharsets.UTF_8));
    }
}
