package dev.quorate.internal.admin.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/// A complete request to the admin interface, from a socket or from another node.
///
/// @param path decoded
/// @param parameters of the query, decoded
/// @param variables of the route's path
/// @param user who has sent it, as far as this node has checked that
record ServerRequest(
        String method,
        String path,
        String rawPath,
        String rawQuery,
        Map<String, List<String>> parameters,
        Map<String, String> variables,
        HttpHeaders headers,
        String body,
        String user) {
    /// A path with these characters could be parsed differently after it is forwarded, and so reach
    /// another route than the one whose role was checked.
    private static final Pattern AMBIGUOUS = Pattern.compile("[%?#;\\p{Cc}]");

    /// @param target path and query, URL-encoded
    /// @throws IllegalArgumentException if the target is malformed
    static ServerRequest of(String method, String target, HttpHeaders headers, String body) {
        QueryStringDecoder uri =
                new QueryStringDecoder(target.replaceFirst("^https?://[^/?]*", ""));
        if (target.chars().anyMatch(one -> one <= ' ') || AMBIGUOUS.matcher(uri.path()).find()) {
            throw new IllegalArgumentException("the path has a reserved character");
        }
        return new ServerRequest(
                method,
                uri.path().replaceAll("/+", "/"),
                uri.rawPath().replaceAll("/+", "/"),
                uri.rawQuery(),
                uri.parameters(),
                Map.of(),
                headers,
                body,
                "a user of another node");
    }

    ServerRequest withVariables(Map<String, String> values) {
        return new ServerRequest(
                method, path, rawPath, rawQuery, parameters, values, headers, body, user);
    }

    ServerRequest sentBy(String name) {
        return new ServerRequest(
                method, path, rawPath, rawQuery, parameters, variables, headers, body, name);
    }

    String variable(String name) {
        return Objects.requireNonNull(variables.get(name), name);
    }

    /// The first value of a parameter of the query.
    Optional<String> parameter(String name) {
        return parameters.getOrDefault(name, List.of()).stream().findFirst();
    }

    /// Leaves out the headers and the body, which may hold credentials.
    @Override
    public String toString() {
        return method + " " + rawPath;
    }
}
