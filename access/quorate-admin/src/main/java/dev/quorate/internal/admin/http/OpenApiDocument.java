package dev.quorate.internal.admin.http;

import dev.quorate.internal.admin.http.AdminRequests.NoFields;
import dev.quorate.internal.admin.http.AdminRoute.Parameter;
import dev.quorate.internal.admin.http.AdminRoute.Trait;
import dev.quorate.internal.admin.http.SecurityDocument.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.node.ObjectNode;

/// Generates the OpenAPI document from [AdminApi] and the records of requests and replies.
final class OpenApiDocument {
    private static final ObjectMapper JSON = ReportJson.MAPPER;

    private OpenApiDocument() {}

    static ObjectNode generate() {
        ObjectNode document = JSON.createObjectNode().put("openapi", "3.1.0");
        document.putObject("info")
                .put("title", "Quorate admin interface")
                .put("version", "1")
                .put(
                        "description",
                        "Each node serves it. A request needs its x-role, or else the role"
                                + " viewer.");
        ObjectNode paths = document.putObject("paths");
        for (AdminRoute<?, ?> route : AdminApi.ALL) {
            paths.withObjectProperty(route.path())
                    .set(route.method().toLowerCase(Locale.ROOT), operation(route));
            if (route.has(Trait.PROBE)) {
                ObjectNode head = operation(route);
                head.get("responses").forEach(reply -> ((ObjectNode) reply).remove("content"));
                paths.withObjectProperty(route.path()).set("head", head);
            }
        }
        ObjectNode components = document.putObject("components");
        ObjectNode schemes = components.putObject("securitySchemes");
        schemes.putObject("token")
                .put("type", "http")
                .put("scheme", "bearer")
                .put("description", "The token of a user, or the node's own (file admin.token)");
        schemes.putObject("password")
                .put("type", "http")
                .put("scheme", "basic")
                .put("description", "For browsers: the same token as password");
        schemes.putObject("certificate")
                .put("type", "mutualTLS")
                .put("description", "A client certificate, on the port admin.tls");
        for (var scheme : schemes.properties()) {
            document.withArrayProperty("security").addObject().putArray(scheme.getKey());
        }
        components
                .putObject("responses")
                .set("No", reply("Refused, with the reason", Problem.class));
        return document;
    }

    private static ObjectNode operation(AdminRoute<?, ?> route) {
        ObjectNode operation = JSON.createObjectNode().put("summary", route.summary());
        if (route.has(Trait.OPEN)) {
            operation.putArray("security");
        }
        if (route.role() != AdminRole.VIEWER) {
            operation.put("x-role", route.role().text());
        }
        for (Parameter parameter : parameters(route)) {
            operation
                    .withArrayProperty("parameters")
                    .addObject()
                    .put("name", parameter.name())
                    .put("in", parameter.in())
                    .put("description", parameter.description())
                    .put("required", !parameter.in().equals("query"))
                    .putObject("schema")
                    .put("type", parameter.type());
        }
        if (route.request() != NoFields.class) {
            ObjectNode schema = schema(JSON.constructType(route.request()));
            boolean isRequired = route.has(Trait.NEEDS_BODY) || schema.has("required");
            putContent(operation.putObject("requestBody").put("required", isRequired), schema);
        }
        ObjectNode responses = operation.putObject("responses");
        responses.set("200", reply(route.has(Trait.PROBE) ? "Yes" : "OK", route.reply()));
        if (route.reply() == String.class) {
            boolean isJson = route.path().endsWith(".json");
            responses
                    .withObjectProperty("200")
                    .putObject("content")
                    .putObject(isJson ? "application/json" : "text/plain")
                    .putObject("schema")
                    .put("type", isJson ? "object" : "string");
        }
        if (route.has(Trait.PROBE)) {
            responses.set("503", reply("No", route.reply()));
        }
        if (!route.has(Trait.OPEN)) {
            responses.putObject("default").put("$ref", "#/components/responses/No");
        }
        return operation;
    }

    private static List<Parameter> parameters(AdminRoute<?, ?> route) {
        List<Parameter> all = new ArrayList<>();
        for (String segment : route.path().split("/", -1)) {
            if (segment.startsWith("{")) {
                String name = segment.substring(1, segment.length() - 1);
                all.add(
                        new Parameter(
                                name,
                                "path",
                                name.equals("name") ? "string" : "integer",
                                "the " + name));
            }
        }
        all.addAll(route.parameters());
        if (all.stream().noneMatch(one -> one.name().equals(ForwardingService.PARAMETER))) {
            all.add(
                    new Parameter(
                            ForwardingService.PARAMETER,
                            "query",
                            "integer",
                            "the node that is to answer, over its link"));
        }
        return all;
    }

    private static ObjectNode reply(String description, Class<?> type) {
        ObjectNode reply = JSON.createObjectNode().put("description", description);
        if (type != String.class) {
            putContent(reply, schema(JSON.constructType(type)));
        }
        return reply;
    }

    private static void putContent(ObjectNode message, ObjectNode schema) {
        message.putObject("content").putObject("application/json").set("schema", schema);
    }

    private static ObjectNode schema(JavaType type) {
        ObjectNode schema = JSON.createObjectNode();
        if (type.isRecordType()) {
            putProperties(schema.put("type", "object"), type);
        } else if (type.isMapLikeType()) {
            schema.put("type", "object").set("additionalProperties", schema(type.getContentType()));
        } else if (type.isContainerType()) {
            schema.put("type", "array").set("items", schema(type.getContentType()));
        } else if (type.isEnumType()) {
            schema.put("type", "string")
                    .set("enum", JSON.valueToTree(type.getRawClass().getEnumConstants()));
        } else {
            schema.put("type", scalar(type.getRawClass()));
        }
        return schema;
    }

    private static String scalar(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "String" -> "string";
            case "boolean", "Boolean" -> "boolean";
            case "int", "Integer", "long", "Long" -> "integer";
            case "double", "Double" -> "number";
            default ->
                    throw new IllegalArgumentException(
                            type + " has no JSON schema: use a record, list, map, enum or scalar");
        };
    }

    private static void putProperties(ObjectNode schema, JavaType type) {
        ObjectNode properties = schema.putObject("properties");
        for (BeanPropertyDefinition property :
                JSON._serializationContext().introspectBeanDescription(type).findProperties()) {
            ObjectNode field = schema(property.getPrimaryType());
            properties.set(property.getName(), field);
            AdminRequests.Doc doc =
                    property.getPrimaryMember().getAnnotation(AdminRequests.Doc.class);
            if (doc != null) {
                field.put("description", doc.value());
                for (String choice : doc.choices()) {
                    field.withArrayProperty("enum").add(choice);
                }
                if (doc.required()) {
                    schema.withArrayProperty("required").add(property.getName());
                }
            } else if (!property.getPrimaryType().isPrimitive()) {
                // nullness annotations may be absent at run time
                String name = field.path("type").asString();
                field.putArray("type").add(name).add("null");
            }
        }
    }
}
