package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRequests.NoFields;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The definition of one route of the admin interface; all are in [AdminApi].
///
/// @param <Q> the body of a request
/// @param <R> the body of a reply; `String` for text that is not mapped to a record
/// @param method `GET` or `POST`
/// @param path a segment in braces is a variable: `{name}` is text, all others are numbers
/// @param role the least role that may use the route
/// @param parameters those in the query and in headers
public record AdminRoute<Q, R>(
        String method,
        String path,
        AdminRole role,
        Class<Q> request,
        Class<R> reply,
        String summary,
        List<Trait> traits,
        List<Parameter> parameters) {
    /// A deviation from the usual handling of requests.
    public enum Trait {
        /// Needs no credential.
        OPEN,
        /// Needs no credential from this machine, although it is a change.
        OPEN_LOCALLY,
        /// Replies with status 200 for yes and 503 for no, also to `HEAD`.
        PROBE,
        /// Also matches with a slash at the end of the path.
        TRAILING_SLASH,
        /// Refuses an empty body, which otherwise means `{}`.
        NEEDS_BODY,
        /// Does not parse the body.
        IGNORES_BODY,
        /// May change users or admit nodes, so no node executes it for an observer.
        GIVES_ACCESS,

        /// The body has users' data: it may contain any text, and the audit log omits it.
        HAS_DATA
    }

    /// A parameter, in the terms of OpenAPI.
    ///
    /// @param in `query`, `header` or `path`; only those in the query are optional
    /// @param type `string` or `integer`
    public record Parameter(String name, String in, String type, String description) {}

    /// Executes a change.
    interface Action<Q, R> {
        R apply(ServerRequest request, Q body) throws IOException;
    }

    static <R> AdminRoute<NoFields, R> get(
            String path, AdminRole role, Class<R> reply, String summary) {
        return new AdminRoute<>(
                "GET", path, role, NoFields.class, reply, summary, List.of(), List.of());
    }

    static <R> AdminRoute<NoFields, R> post(
            String path, AdminRole role, Class<R> reply, String summary) {
        return post(path, role, NoFields.class, reply, summary).with(Trait.IGNORES_BODY);
    }

    static <Q, R> AdminRoute<Q, R> post(
            String path, AdminRole role, Class<Q> request, Class<R> reply, String summary) {
        return new AdminRoute<>("POST", path, role, request, reply, summary, List.of(), List.of());
    }

    AdminRoute<Q, R> with(Trait... more) {
        List<Trait> all = Stream.concat(traits.stream(), Stream.of(more)).toList();
        return new AdminRoute<>(method, path, role, request, reply, summary, all, parameters);
    }

    AdminRoute<Q, R> parameter(String name, String in, String type, String description) {
        Parameter added = new Parameter(name, in, type, description);
        List<Parameter> all = Stream.concat(parameters.stream(), Stream.of(added)).toList();
        return new AdminRoute<>(method, path, role, request, reply, summary, traits, all);
    }

    boolean has(Trait trait) {
        return traits.contains(trait);
    }

    /// For a client: this route with a value for the first variable of its path.
    public AdminRoute<Q, R> at(Object value) {
        int start = path.indexOf('{');
        if (start < 0) {
            throw new IllegalArgumentException(path + " has no variable for " + value);
        }
        return withPath(path.substring(0, start) + value + path.substring(path.indexOf('}') + 1));
    }

    /// For a client: this route with a URL-encoded query, such as `to=2`.
    public AdminRoute<Q, R> query(String query) {
        return withPath(path + "?" + query);
    }

    private AdminRoute<Q, R> withPath(String other) {
        return new AdminRoute<>(method, other, role, request, reply, summary, traits, parameters);
    }

    /// Whether the decoded path of a request belongs to this route.
    boolean matches(String requested) {
        return HttpRules.match(path, requested) != null
                || (has(Trait.TRAILING_SLASH) && HttpRules.match(path + "/", requested) != null);
    }

    /// Serves the route with a document.
    void serve(HttpRules rules, Supplier<R> document) {
        handle(
                rules,
                (_, response) ->
                        ChangeHandler.send(response, HttpResponseStatus.OK, document.get()));
    }

    /// Serves the route with a change.
    void serve(HttpRules rules, Action<Q, R> action) {
        handle(rules, changing(action));
    }

    /// Serves the route with a handler that chooses the status and sends the reply.
    void handle(HttpRules rules, HttpRules.RouteHandler handler) {
        rules.route(method, path, handler);
        if (has(Trait.TRAILING_SLASH)) {
            rules.route(method, path + "/", handler);
        }
    }

    /// A handler that parses the body, executes a change, and maps its exceptions to statuses.
    private HttpRules.RouteHandler changing(Action<Q, R> action) {
        return new ChangeHandler((http, body) -> {
            boolean isEmpty = has(Trait.IGNORES_BODY) || (body.isBlank() && !has(Trait.NEEDS_BODY));
            String json = isEmpty ? "{}" : body;
            return action.apply(
                    http,
                    has(Trait.HAS_DATA)
                            ? ReportJson.readData(json, request)
                            : ReportJson.readRequest(json, request));
        });
    }
}
