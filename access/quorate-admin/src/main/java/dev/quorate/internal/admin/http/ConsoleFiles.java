package dev.quorate.internal.admin.http;

import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Supplier;

/// The console: a page for browsers that shows the cluster. It loads nothing from other hosts, and
/// its security policy makes the browser enforce that. Also the interface's OpenAPI document.
final class ConsoleFiles implements HttpService {
    private static final String POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self';"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// The scripts that `console.js` imports.
    static final List<String> MODULES =
            List.of(
                    "activity",
                    "entities",
                    "api",
                    "backups",
                    "charts",
                    "dom",
                    "events",
                    "format",
                    "group",
                    "locks",
                    "map",
                    "node",
                    "overview",
                    "slowlog",
                    "tables");

    @Override
    public void routing(HttpRules rules) {
        for (String name : MODULES) {
            String script = "console/" + name + ".js";
            rules.get("/" + script, file(script, "text/javascript; charset=utf-8"));
        }
        rules.get("/", file("console/index.html", "text/html; charset=utf-8"))
                .get("/console.css", file("console/console.css", "text/css; charset=utf-8"))
                .get("/console.js", file("console/console.js", "text/javascript; charset=utf-8"))

                // browsers ask for it, and would log an error
                .get(
                        "/favicon.ico",
                        (_, response) -> response.status(HttpResponseStatus.NO_CONTENT).send(""));
        AdminApi.OPEN_API.handle(rules, page(ConsoleFiles::openApi, "application/json"));
    }

    private static HttpRules.RouteHandler file(String resource, String type) {
        byte[] content = read(resource);
        return page(() -> content, type);
    }

    private static byte[] openApi() {
        return ReportJson.write(OpenApiDocument.generate()).getBytes(StandardCharsets.UTF_8);
    }

    private static HttpRules.RouteHandler page(Supplier<byte[]> content, String type) {
        return (_, response) ->
                response.header("Content-Type", type)
                        .header("Cache-Control", "no-cache")
                        .header("Content-Security-Policy", POLICY)
                        .header("X-Content-Type-Options", "nosniff")
                        .header("Referrer-Policy", "no-referrer")
                        .send(content.get());
    }

    private static byte[] read(String resource) {
        try (InputStream in = ConsoleFiles.class.getResourceAsStream(resource)) {
            if (in == null) {
                throw new IllegalStateException("the program's jar has no " + resource);
            }
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
