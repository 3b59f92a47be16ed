package dev.quorate.typegen;

import dev.quorate.typegen.Program.Declaration;
import dev.quorate.typegen.Program.Member;
import dev.quorate.typegen.Program.Style;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// One change between two releases of a [Program]. A name that it changes gets the suffix `2`, and
/// a field that it adds is called `added`, so that [Fields] can compare the values of both.
///
/// @param isSafe whether the manual promises that the second program starts
/// @param before prepares both programs; may do nothing
record ProgramChange(
        String name,
        boolean isSafe,
        Predicate<Declaration> fits,
        Consumer<Declaration> before,
        Consumer<Declaration> change) {
    private static final String SINCE = "@Since(2)";

    private static ProgramChange of(
            String name,
            boolean isSafe,
            Predicate<Declaration> fits,
            Consumer<Declaration> change) {
        return new ProgramChange(name, isSafe, fits, _ -> {}, change);
    }

    /// Changes of the first field of a type whose annotations are placed as they are written.
    private static ProgramChange ofField(String name, String type, String before, String after) {
        return new ProgramChange(
                name,
                false,
                ProgramChange::isPlain,
                one -> set(one, type, before),
                one -> set(one, type, after));
    }

    private static ProgramChange retype(String from, String to, boolean isSafe) {
        return new ProgramChange(
                from + " to " + to,
                isSafe,
                ProgramChange::isObject,
                one -> set(one, from, ""),
                one -> set(one, to, ""));
    }

    private static ProgramChange ofKotlin(String name, String from, String to) {
        return new ProgramChange(
                name,
                false,
                ProgramChange::isKotlin,
                one -> set(one, from, ""),
                one -> set(one, to, ""));
    }

    private static void set(Declaration owner, String type, String annotations) {
        owner.members.getFirst().type = type;
        owner.members.getFirst().annotations = annotations;
    }

    private static boolean isObject(Declaration type) {
        return type.hasFields() && !type.name.startsWith("Key") && !type.name.startsWith("Code");
    }

    private static boolean isPlain(Declaration type) {
        return isObject(type) && (type.style == Style.RECORD || type.style == Style.KOTLIN_VAL);
    }

    private static boolean isKotlin(Declaration type) {
        return isObject(type) && (type.style == Style.KOTLIN_VAL || type.style == Style.KOTLIN_VAR);
    }

    private static boolean isEnum(Declaration type) {
        return type.style == Style.ENUM;
    }

    private static Member added(String type, String annotations, String initial) {
        Member member = new Member("added", type);
        member.annotations = annotations;
        member.initial = initial;
        return member;
    }

    private static void renameKeepingName(Declaration type) {
        Member first = type.members.getFirst();
        first.annotations = "@JsonProperty(\"" + first.name + "\")";
        first.name += "2";
    }

    private static void nameBoth(Declaration type, String first, String second) {
        type.members.get(0).annotations = "@JsonProperty(\"" + first + "\")";
        type.members.get(1).annotations = "@JsonProperty(\"" + second + "\")";
        type.members.get(1).type = type.members.getFirst().type;
    }

    static final List<ProgramChange> ALL =
            List.of(
                    of("nothing", true, _ -> true, _ -> {}),
                    of(
                            "order of fields",
                            true,
                            ProgramChange::isObject,
                            one -> Collections.reverse(one.members)),
                    of(
                            "marked field",
                            true,
                            ProgramChange::isPlain,
                            one -> one.members.add(added("long", SINCE, isKotlin(one) ? "0" : ""))),
                    of(
                            "required field",
                            false,
                            ProgramChange::isKotlin,
                            one -> one.members.add(added("String", SINCE, ""))),
                    of(
                            "marked constant",
                            true,
                            ProgramChange::isEnum,
                            one -> one.members.add(added("", SINCE, ""))),
                    of(
                            "constant in the middle",
                            false,
                            ProgramChange::isEnum,
                            one -> one.members.add(1, added("", SINCE, ""))),
                    of(
                            "order of constants",
                            false,
                            ProgramChange::isEnum,
                            one -> Collections.reverse(one.members)),
                    of(
                            "removed constant",
                            false,
                            ProgramChange::isEnum,
                            one -> one.members.removeLast()),
                    of(
                            "removed field",
                            false,
                            one -> isObject(one) && one.members.size() > 2,
                            one -> one.members.removeLast()),
                    of(
                            "renamed field",
                            false,
                            ProgramChange::isObject,
                            one -> one.members.getFirst().name += "2"),
                    new ProgramChange(
                            "kept name",
                            true,
                            one -> isPlain(one) && one.annotations.isEmpty(),
                            one -> one.members.getFirst().annotations = "",
                            ProgramChange::renameKeepingName),
                    new ProgramChange(
                            "swapped names",
                            false,
                            one -> (isPlain(one) && one.members.size() > 1) || isEnum(one),
                            one -> nameBoth(one, "p", "q"),
                            one -> nameBoth(one, "q", "p")),
                    of(
                            "text of a key",
                            false,
                            one -> one.name.startsWith("Key"),
                            one ->
                                    one.body =
                                            one.body.isEmpty() && one.style != Style.KOTLIN_VAL
                                                    ? "public String toString() { return code; }"
                                                    : ""),
                    of(
                            "further part of a key",
                            false,
                            one -> one.name.startsWith("Key"),
                            one ->
                                    one.members.add(
                                            added(
                                                    "long",
                                                    SINCE,
                                                    one.style == Style.KOTLIN_VAL ? "0" : ""))),
                    of(
                            "code of a value",
                            false,
                            one -> one.name.startsWith("Code"),
                            one ->
                                    one.body =
                                            one.body
                                                    .replace("substring(1)", "substring(0)")
                                                    .replace("(json) }", "(json + 1) }")),
                    of(
                            "type id",
                            false,
                            one -> one.style == Style.SEALED,
                            one ->
                                    one.annotations =
                                            "@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property ="
                                                    + " \""
                                                    + (one.annotations.isEmpty() ? "type" : "kind")
                                                    + "\", include = JsonTypeInfo.As."
                                                    + (one.annotations.contains("WRAPPER_OBJECT")
                                                            ? "PROPERTY"
                                                            : "WRAPPER_OBJECT")
                                                    + ")"),
                    of(
                            "renamed subtype",
                            false,
                            one -> !one.parent.isEmpty(),
                            one -> one.name += "2"),
                    of(
                            "array",
                            false,
                            ProgramChange::isObject,
                            one -> one.annotations = "@JsonFormat(shape = JsonFormat.Shape.ARRAY)"),
                    of(
                            "prefix",
                            false,
                            one ->
                                    one.members.stream()
                                            .anyMatch(field -> field.annotations.contains("to_")),
                            one ->
                                    one.members.forEach(field ->
                                            field.annotations =
                                                    field.annotations.replace("to_", "from_"))),
                    new ProgramChange(
                            "default",
                            false,
                            one -> isKotlin(one) || one.style == Style.BEAN,
                            one -> one.members.add(defaulted("1")),
                            one -> one.members.getLast().initial = "2"),
                    new ProgramChange(
                            "no longer null",
                            false,
                            ProgramChange::isKotlin,
                            one -> one.members.add(new Member("nullable", "String?")),
                            one -> one.members.getLast().type = "String"),
                    ofField(
                            "zone",
                            "Instant",
                            "@JsonFormat(pattern = \"yyyy-MM-dd HH:mm:ss.SSSSSSSSS\", timezone ="
                                    + " \"UTC\")",
                            "@JsonFormat(pattern = \"yyyy-MM-dd HH:mm:ss.SSSSSSSSS\", timezone ="
                                    + " \"Asia/Tokyo\")"),
                    of(
                            "wrapped type",
                            false,
                            one -> one.style == Style.KOTLIN_VALUE,
                            one -> one.members.getFirst().type = "int"),
                    ofKotlin("signed number", "UByte", "Byte"),
                    ofKotlin("unsigned number", "int", "UInt"),
                    new ProgramChange(
                            "default beside a check",
                            false,
                            ProgramChange::isKotlin,
                            one -> {
                                one.members.add(new Member("checked", "long"));
                                one.members.add(defaulted("1"));
                                one.body = "init { require(checked != 1L) }";
                            },
                            one -> one.members.getLast().initial = "2"),
                    new ProgramChange(
                            "init block that converts",
                            false,
                            one -> isKotlin(one) && one.style == Style.KOTLIN_VAR,
                            one -> set(one, "long", ""),
                            one ->
                                    one.body +=
                                            "\ninit { %s /= 2 }"
                                                    .formatted(one.members.getFirst().name)),
                    of(
                            "marked field of Lombok",
                            true,
                            one -> isObject(one) && one.style.name().startsWith("LOMBOK"),
                            one -> one.members.add(added("long", SINCE, ""))),
                    retype("int", "long", true),
                    retype("double", "long", false),
                    retype("long", "Instant", false),
                    retype("Long", "long", false),
                    retype("String", "List<Value>", false),
                    retype("List<String>", "Set<String>", false),
                    retype("List<Long>", "List<Value>", false));

    /// [RandomValues] often gives a long the value 1.
    private static Member defaulted(String initial) {
        Member member = added("long", SINCE, initial);
        member.name = "limit";
        return member;
    }
}
