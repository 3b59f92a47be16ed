package dev.quorate.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.helidon.http.Method;
import io.helidon.webserver.http.HttpRules;
import io.helidon.webserver.http.HttpService;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The OpenAPI document lists the routes of the admin interface, and the roles that they need.
class OpenApiTest {
    private static final List<String> PAGES =
            List.of("get /", "get /console.css", "get /console.js", "get /favicon.ico");

    @Test
    void theDocumentHasAllRoutesWithTheirRoles() throws Exception {
        Set<String> routes = new TreeSet<>();
        AdminUsers users = new AdminUsers(null);
        new AdminRoutes(
                        null,
                        null,
                        new SecurityService(1, null),
                        new NodesService(1, null),
                        new GroupsService(null),
                        new PlacementService(null, null),
                        new BackupsService(null),
                        new UsersService(users),
                        new UpgradeService(1, "", null),
                        new ChecksService(null))
                .routing(recorder("", routes));
        routes.removeAll(PAGES);

        Set<String> documented = new TreeSet<>();
        try (InputStream in = AdminRoutes.class.getResourceAsStream("openapi.json")) {
            JsonNode paths = new ObjectMapper().readTree(in).get("paths");
            paths.properties()
                    .forEach(path ->
                            path.getValue()
                                    .properties()
                                    .forEach(operation -> {
                                        documented.add(operation.getKey() + " " + path.getKey());
                                        Method method =
                                                Method.create(
                                                        operation
                                                                .getKey()
                                                                .toUpperCase(Locale.ROOT));
                                        String example = path.getKey().replaceAll("\\{\\w+}", "7");
                                        assertThat(
                                                        operation
                                                                .getValue()
                                                                .path("x-role")
                                                                .asText("viewer"))
                                                .as(path.getKey())
                                                .isEqualTo(
                                                        AdminRole.requiredFor(method, example)
                                                                .text());
                                    }));
        }
        assertThat(documented).isEqualTo(routes);
    }

    /// Rules that record method and path of each route.
    private static HttpRules recorder(String prefix, Set<String> routes) {
        InvocationHandler record =
                (proxy, method, arguments) -> {
                    switch (method.getName()) {
                        case "get", "post" ->
                                routes.add(method.getName() + " " + path(prefix, arguments[0]));
                        case "register" -> {
                            boolean hasPath = arguments[0] instanceof String;
                            String inner = hasPath ? prefix + arguments[0] : prefix;
                            for (HttpService service :
                                    (HttpService[]) arguments[arguments.length - 1]) {
                                service.routing(recorder(inner, routes));
                            }
                        }
                        default -> throw new IllegalStateException("not recorded: " + method);
                    }
                    return proxy;
                };
        return (HttpRules)
                Proxy.newProxyInstance(
                        HttpRules.class.getClassLoader(), new Class<?>[] {HttpRules.class}, record);
    }

    private static String path(String prefix, Object path) {
        return path.equals("/") && !prefix.isEmpty() ? prefix : prefix + path;
    }
}
