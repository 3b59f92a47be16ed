package dev.quorate.typegen;

import dev.quorate.typegen.Program.Declaration;
import dev.quorate.typegen.Program.Member;
import dev.quorate.typegen.Program.Style;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Writes a [Program] as Java or Kotlin.
final class SourceText {
    private static final List<String> PACKAGES =
            List.of(
                    "com.fasterxml.jackson.annotation",
                    "tools.jackson.databind",
                    "tools.jackson.databind.annotation",
                    "dev.quorate.message",
                    "java.math",
                    "java.net",
                    "java.time");

    private static final String KOTLIN_MESSAGES =
            """
            data class Put(val value: Value) : Write<Value>
            class Get : Read<Value> { val all = true }
            """;
    private static final String JAVA_MESSAGES =
            """
            record Put(Value value) implements Write<Value> {}
            record Get() implements Read<Value> {}
            """;

    private SourceText() {}

    /// One file, with the messages `Put` and `Get`.
    static String of(Program program, String packageName) {
        StringBuilder text = new StringBuilder(header(packageName));
        for (Declaration type : program.types) {
            text.append(type.annotations)
                    .append(' ')
                    .append(program.isKotlin ? kotlin(type) : java(type))
                    .append('\n');
        }
        return text.append(program.isKotlin ? KOTLIN_MESSAGES : JAVA_MESSAGES).toString();
    }

    /// The package and the imports of a file.
    static String header(String packageName) {
        StringBuilder text = new StringBuilder("package " + packageName + ";\n");
        PACKAGES.forEach(one -> text.append("import ").append(one).append(".*;\n"));
        return text.append("import dev.quorate.service.Since;\nimport java.util.*;\n").toString();
    }

    private static String each(Declaration type, String separator, Function<Member, String> text) {
        return type.members.stream().map(text).collect(Collectors.joining(separator));
    }

    private static String constants(Declaration type) {
        return " { "
                + each(type, ", ", one -> one.annotations + " " + one.name)
                + "; "
                + type.body
                + " }";
    }

    private static String java(Declaration type) {
        String name = type.name;
        String parameters = each(type, ", ", one -> one.type + " " + one.name);
        String constructor =
                "public "
                        + name
                        + "("
                        + parameters
                        + ") {"
                        + each(type, "", one -> "this.%1$s = %1$s;".formatted(one.name))
                        + "}";
        Function<String, String> fields =
                modifiers ->
                        each(
                                type,
                                "",
                                one ->
                                        one.annotations
                                                + " "
                                                + modifiers
                                                + " "
                                                + one.type
                                                + " "
                                                + one.name
                                                + (one.initial.isEmpty()
                                                                || modifiers.contains("final")
                                                                || type.style == Style.LOMBOK_VALUE
                                                                || type.style
                                                                        == Style.LOMBOK_BUILDER
                                                        ? ""
                                                        : " = " + one.initial)
                                                + ";");
        String getters =
                each(
                        type,
                        "",
                        one ->
                                "public %s get%s() { return %s; }"
                                        .formatted(one.type, capital(one.name), one.name));
        String start = "class " + name + " { " + type.body;
        return switch (type.style) {
            case ENUM -> "enum " + name + constants(type);
            case SEALED -> "sealed interface " + name + " {}";
            case RECORD ->
                    "record %s(%s) %s { %s { %s } %s }"
                            .formatted(
                                    name,
                                    each(
                                            type,
                                            ", ",
                                            one ->
                                                    one.annotations
                                                            + " "
                                                            + one.type
                                                            + " "
                                                            + one.name),
                                    type.parent.isEmpty() ? "" : "implements " + type.parent,
                                    name,
                                    each(
                                            type,
                                            "",
                                            one ->
                                                    one.initial.isEmpty()
                                                            ? ""
                                                            : "%1$s = %1$s == null ? %2$s : %1$s;"
                                                                    .formatted(
                                                                            one.name, one.initial)),
                                    type.body);
            case BEAN ->
                    start
                            + fields.apply("private")
                            + getters
                            + each(
                                    type,
                                    "",
                                    one ->
                                            "public void set%s(%s next) { %s = next; }"
                                                    .formatted(
                                                            capital(one.name), one.type, one.name))
                            + "}";
            case IMMUTABLE -> start + fields.apply("private final") + constructor + getters + "}";
            case FLUENT ->
                    start
                            + fields.apply("private final")
                            + constructor
                            + each(
                                    type,
                                    "",
                                    one ->
                                            "public %s %2$s() { return %2$s; }"
                                                    .formatted(one.type, one.name))
                            + "}";
            case LOMBOK_DATA -> "@lombok.Data " + start + fields.apply("private") + "}";
            case LOMBOK_VALUE -> "@lombok.Value " + start + fields.apply("") + "}";
            case LOMBOK_BUILDER ->
                    "@lombok.Value @lombok.Builder @JsonDeserialize(builder = %1$s.%1$sBuilder.class) "
                                    .formatted(name)
                            + start
                            + fields.apply("")
                            + "@JsonPOJOBuilder(withPrefix = \"\") public static class "
                            + name
                            + "Builder {} }";
            case KOTLIN_VAL, KOTLIN_VAR, KOTLIN_VALUE ->
                    throw new IllegalArgumentException("a class of Kotlin in Java");
        };
    }

    private static String capital(String name) {
        return name.substring(0, 1).toUpperCase(Locale.ROOT) + name.substring(1);
    }

    private static String kotlin(Declaration type) {
        return switch (type.style) {
            case ENUM -> "enum class " + type.name + constants(type);
            case SEALED -> "sealed interface " + type.name;
            case KOTLIN_VALUE ->
                    "@JvmInline value class %s(val text: %s)"
                            .formatted(type.name, kotlinType(type.members.getFirst().type));
            default ->
                    "data class %s(%s) %s { %s }"
                            .formatted(
                                    type.name,
                                    each(
                                            type,
                                            ", ",
                                            one ->
                                                    "%s %s %s: %s%s"
                                                            .formatted(
                                                                    one.annotations,
                                                                    type.style == Style.KOTLIN_VAR
                                                                            ? "var"
                                                                            : "val",
                                                                    one.name,
                                                                    kotlinType(one.type),
                                                                    one.initial.isEmpty()
                                                                            ? ""
                                                                            : " = " + one.initial)),
                                    type.parent.isEmpty() ? "" : ": " + type.parent,
                                    type.body);
        };
    }

    private static String kotlinType(String java) {
        return Pattern.compile(
                        "byte\\[]|\\b(long|int|Integer|boolean|double|float|char|Character|Object|ArrayDeque)\\b")
                .matcher(java)
                .replaceAll(found ->
                        switch (found.group()) {
                            case "byte[]" -> "ByteArray";
                            case "Integer" -> "Int";
                            case "Character" -> "Char";
                            case "Object" -> "Any";
                            case "ArrayDeque" -> "java.util.ArrayDeque";
                            default -> capital(found.group());
                        });
    }
}
