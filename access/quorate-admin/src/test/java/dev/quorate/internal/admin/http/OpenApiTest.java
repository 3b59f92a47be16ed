package dev.quorate.internal.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// The routes of the admin interface: their roles, their handlers and their OpenAPI document.
class OpenApiTest {
    private final JsonNode paths = OpenApiDocument.generate().get("paths");

    /// The file is not generated, so that a role cannot change unnoticed.
    @Test
    void routesKeepTheirRoles() throws Exception {
        List<String> pinned = Files.readAllLines(Path.of("src/test/resources/routes.txt"));
        assertThat(AdminApi.ALL)
                .map(route ->
                        name(route)
                                + " "
                                + (route.has(AdminRoute.Trait.OPEN) ? "open" : route.role().text()))
                .containsExactlyInAnyOrderElementsOf(pinned);
        assertThat(AdminApi.ALL)
                .filteredOn(route -> route.has(AdminRoute.Trait.OPEN_LOCALLY))
                .containsExactly(AdminApi.GROUP_TRANSFER);
    }

    @Test
    void aRequestFindsOnlyItsOwnRoute() {
        for (AdminRoute<?, ?> route : AdminApi.ALL) {
            String path = route.path().replaceAll("\\{\\w+}", "7");
            assertThat(AdminApi.find(route.method(), path)).isSameAs(route);
            assertThat(AdminApi.find(route.method(), path + "/x")).isNull();
            assertThat(AdminApi.find("PUT", path)).isNull();
        }
        assertThat(AdminApi.find("POST", "/v1/users/")).isSameAs(AdminApi.USER_ADD);
        assertThat(AdminApi.find("POST", "/v1/nodes//drain")).isNull();
    }

    @Test
    void everyRouteHasExactlyOneHandler() {
        HttpRules rules = new HttpRules();
        var views =
                (AdminRoutes.Views)
                        Proxy.newProxyInstance(
                                AdminRoutes.class.getClassLoader(),
                                new Class<?>[] {AdminRoutes.Views.class},
                                (_, _, _) -> null);
        new AdminRoutes(
                        views,
                        null,
                        new SecurityService(1, null),
                        new NodesService(1, null),
                        new GroupsService(null),
                        new PlacementService(null, null),
                        new BackupsService(null),
                        new UsersService(new AdminUsers(null)),
                        new UpgradeService(1, "", null),
                        new ChecksService(null),
                        new QueriesService(null))
                .routing(rules);
        new HistoryService(null, null).routing(rules);
        new EntitiesService(null).routing(rules);
        new RepairService(null, null).routing(rules);
        new ErasureService(null, null).routing(rules);
        new OutboxService(null).routing(rules);
        new LocksService(null).routing(rules);
        new RedisUsersService(null).routing(rules);
        new DoctorService(null, null, null).routing(rules);
        new EventsService(1, null, null).routing(rules);
        new ClusterBackupsService(null, null).routing(rules);
        new StandbyService(null, null).routing(rules);
        List<String> expected =
                new ArrayList<>(
                        List.of(
                                "/ GET",
                                "/console.css GET",
                                "/console.js GET",
                                "/favicon.ico GET"));
        ConsoleFiles.MODULES.forEach(name -> expected.add("/console/" + name + ".js GET"));
        for (AdminRoute<?, ?> route : AdminApi.ALL) {
            expected.add(name(route));
            if (route.has(AdminRoute.Trait.TRAILING_SLASH)) {
                expected.add(route.path() + "/ " + route.method());
            }
        }
        assertThat(rules.served()).containsExactlyInAnyOrderElementsOf(expected);
    }

    @Test
    void theDocumentHasAllRoutesWithTheirRoles() {
        for (AdminRoute<?, ?> route : AdminApi.ALL) {
            JsonNode operation =
                    paths.get(route.path()).get(route.method().toLowerCase(Locale.ROOT));
            assertThat(operation.path("x-role").asString("viewer"))
                    .as(name(route))
                    .isEqualTo(route.role().text());
            assertThat(operation.at("/responses/200/content").findValue("schema"))
                    .as("result of " + name(route))
                    .isNotEmpty();
        }
    }

    @Test
    void theDocumentHasTheFieldsOfRequestsAndReplies() {
        String schema = "/content/application~1json/schema";
        assertThat(OpenApiDocument.generate().at("/components/responses/No" + schema + "/required"))
                .map(JsonNode::asString)
                .containsExactly("error");
        JsonNode add = paths.get("/v1/users").get("post");
        JsonNode request = add.at("/requestBody" + schema);
        assertThat(request.get("required")).map(JsonNode::asString).containsExactly("name", "role");
        assertThat(request.at("/properties/role/enum"))
                .map(JsonNode::asString)
                .containsExactly("viewer", "operator", "admin");
        assertThat(add.at("/responses/200" + schema + "/properties").propertyNames())
                .containsExactly("name", "token");
        assertThat(
                        paths.get("/v1/groups/{group}/transfer")
                                .at("/post/parameters")
                                .findValuesAsString("name"))
                .containsExactly("group", "to", "X-Quorate-Wish", "node");
    }

    private static String name(AdminRoute<?, ?> route) {
        return route.path() + " " + route.method();
    }
}
