package dev.quorate.internal.admin.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The routing table of the admin interface. Thread-safe once all handlers are added.
public final class HttpRules {
    private static final Logger LOG = LoggerFactory.getLogger(HttpRules.class);

    private final List<RouteHandler> filters = new ArrayList<>();
    private final List<PathRule> rules = new ArrayList<>();

    /// Handles a request; may block.
    interface RouteHandler {
        void handle(ServerRequest request, ServerResponse response);
    }

    private record PathRule(String method, String path, RouteHandler handler) {}

    HttpRules() {}

    /// Adds the routes of services.
    public HttpRules register(HttpService... services) {
        for (HttpService service : services) {
            service.routing(this);
        }
        return this;
    }

    /// @param path a segment in braces is a variable
    HttpRules route(String method, String path, RouteHandler handler) {
        rules.add(new PathRule(method, path, handler));
        return this;
    }

    HttpRules get(String path, RouteHandler handler) {
        return route("GET", path, handler);
    }

    /// Adds a handler that gets every request first. The route runs unless it sends a reply.
    void filter(RouteHandler handler) {
        filters.add(handler);
    }

    /// Path and method of each handler.
    List<String> served() {
        return rules.stream().map(rule -> rule.path() + " " + rule.method()).toList();
    }

    /// Runs the handler of a request. An exception is logged, and becomes status 500.
    void handle(ServerRequest request, ServerResponse response) {
        try {
            dispatch(request, response);
        } catch (RuntimeException failure) {
            LOG.warn("Admin request failed: {} {}", request.method(), request.rawPath(), failure);
            response.problem(
                    HttpResponseStatus.INTERNAL_SERVER_ERROR,
                    "The request has failed; the node's log has the cause.");
        }
    }

    private void dispatch(ServerRequest request, ServerResponse response) {
        for (RouteHandler filter : filters) {
            filter.handle(request, response);
            if (response.isSent()) {
                return;
            }
        }
        String method = request.method().equals("HEAD") ? "GET" : request.method();
        for (PathRule rule : rules) {
            Map<String, String> variables = match(rule.path(), request.path());
            if (variables != null && rule.method().equals(method)) {
                rule.handler().handle(request.withVariables(variables), response);
                return;
            }
        }
        response.problem(
                HttpResponseStatus.NOT_FOUND, "There is no such route; /openapi.json lists them.");
    }

    /// The values of a template's variables in a decoded path; null if the path does not match.
    static @Nullable Map<String, String> match(String template, String path) {
        String[] expected = template.split("/", -1);
        String[] actual = path.split("/", -1);
        if (actual.length != expected.length) {
            return null;
        }
        Map<String, String> variables = new HashMap<>();
        for (int i = 0; i < expected.length; i++) {
            if (expected[i].startsWith("{") && !actual[i].isEmpty()) {
                variables.put(expected[i].substring(1, expected[i].length() - 1), actual[i]);
            } else if (!expected[i].equals(actual[i])) {
                return null;
            }
        }
        return variables;
    }
}
