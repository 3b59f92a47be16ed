package dev.quorate.typegen;

import dev.quorate.typegen.Program.Declaration;
import dev.quorate.typegen.Program.Member;
import dev.quorate.typegen.Program.Style;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.Stream;

/// Composes types as applications write them. Equal seeds give equal programs.
final class ProgramGenerator {
    private static final List<String> NAMES =
            List.of(
                    "name",
                    "total",
                    "eTag",
                    "xPos",
                    "URL",
                    "userID",
                    "isActive",
                    "type",
                    "value",
                    "a",
                    "first_name",
                    "größe",
                    "iPhoneOS",
                    "items",
                    "id");
    private static final List<String> PLAIN =
            List.of(
                    "String",
                    "long",
                    "int",
                    "boolean",
                    "double",
                    "Long",
                    "BigDecimal",
                    "BigInteger",
                    "UUID",
                    "byte[]",
                    "char",
                    "float",
                    "Instant",
                    "LocalDate",
                    "LocalDateTime",
                    "LocalTime",
                    "OffsetDateTime",
                    "ZonedDateTime",
                    "Duration",
                    "Period",
                    "YearMonth",
                    "Year",
                    "MonthDay",
                    "Month",
                    "DayOfWeek",
                    "ZoneId",
                    "URI",
                    "Locale",
                    "Currency",
                    "Date");
    private static final List<String> KEYS =
            List.of(
                    "String",
                    "Long",
                    "UUID",
                    "LocalDate",
                    "Instant",
                    "Month",
                    "BigDecimal",
                    "Boolean");
    private static final List<Style> JAVA =
            List.of(
                    Style.RECORD,
                    Style.RECORD,
                    Style.RECORD,
                    Style.BEAN,
                    Style.IMMUTABLE,
                    Style.FLUENT,
                    Style.LOMBOK_DATA,
                    Style.LOMBOK_VALUE,
                    Style.LOMBOK_BUILDER);

    private final Random random;
    private final Program program;

    private ProgramGenerator(long seed, boolean isKotlin) {
        random = new Random(new SplittableRandom(seed).nextLong());
        program = new Program(isKotlin);
    }

    static Program of(long seed, boolean isKotlin) {
        ProgramGenerator generator = new ProgramGenerator(seed, isKotlin);
        generator.object("Value", 2);
        return generator.program;
    }

    private <T> T pick(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    private Style anyStyle() {
        return program.isKotlin ? (oneIn(3) ? Style.KOTLIN_VAR : Style.KOTLIN_VAL) : pick(JAVA);
    }

    private Declaration object(String name, int depth) {
        Declaration type = program.add(name, anyStyle());

        List<String> names = new ArrayList<>(NAMES);
        Collections.shuffle(names, random);
        for (String field : names.subList(0, 2 + random.nextInt(3))) {
            type.members.add(annotated(new Member(field, anyType(depth)), type));
        }
        switch (random.nextInt(20)) {
            case 0, 1 -> {
                type.annotations =
                        "@JsonNaming(PropertyNamingStrategies.%sCaseStrategy%sclass)"
                                .formatted(
                                        pick(List.of("Snake", "Kebab")),
                                        program.isKotlin ? "::" : ".");

                program.isLossy |= type.style == Style.LOMBOK_BUILDER;
            }
            case 2 -> type.annotations = "@JsonInclude(JsonInclude.Include.NON_NULL)";
            case 3 -> type.annotations = "@JsonIgnoreProperties(ignoreUnknown = true)";
            case 4 -> lossy(() -> type.annotations = "@JsonInclude(JsonInclude.Include.NON_EMPTY)");
            case 5, 6 ->
                    type.body =
                            program.isKotlin
                                    ? "val isLarge get() = true\n val cached by lazy { 5 }"
                                    : "public boolean isLarge() { return true; }";
            case 7 ->
                    lossy(() ->
                            type.body =
                                    type.style == Style.BEAN
                                            ? "private long hidden;"
                                            : program.isKotlin ? "private var hidden = 0L" : "");
            default -> {}
        }
        return type;
    }

    private void lossy(Runnable change) {
        change.run();
        program.isLossy = true;
    }

    private Member annotated(Member field, Declaration owner) {
        // Lombok and Kotlin copy annotations to some members only
        boolean isPlain = owner.style == Style.RECORD || owner.style == Style.KOTLIN_VAL;
        switch (isPlain ? random.nextInt(24) : -1) {
            case 0, 1 -> field.annotations = "@JsonProperty(\"the " + field.name + "\")";
            case 2 -> field.annotations = "@JsonAlias(\"old" + field.name + "\")";
            case 3 ->
                    lossy(() ->
                            field.annotations =
                                    "@JsonProperty(access = JsonProperty.Access."
                                            + pick(List.of("READ_ONLY", "WRITE_ONLY"))
                                            + ")");
            case 4 ->
                    lossy(() -> {
                        field.type = "Instant";
                        field.annotations =
                                "@JsonFormat(pattern = \"yyyy-MM-dd HH:mm:ss\", timezone ="
                                        + " \"UTC\")";
                    });
            case 5, 6 -> {
                field.type = enumeration();
                field.annotations = "@JsonFormat(shape = JsonFormat.Shape.NUMBER)";
            }
            case 7 -> {
                if (owner.style == Style.RECORD
                        && owner.members.stream()
                                .noneMatch(one -> one.annotations.contains("Unwrapped"))) {
                    Declaration inner = program.add("Inner", Style.RECORD);
                    inner.members.add(new Member("city", "String"));
                    field.type = inner.name;
                    lossy(() -> field.annotations = "@JsonUnwrapped(prefix = \"to_\")");
                }
            }
            default -> {}
        }
        return field;
    }

    private String anyType(int depth) {
        return switch (depth == 0 ? 0 : random.nextInt(22)) {
            case 1, 2 -> "List<" + element(depth) + ">";
            case 3 -> "Set<" + element(depth) + ">";
            case 4, 5, 6 -> "Map<" + key() + ", " + element(depth) + ">";
            case 7 -> "Optional<" + boxed(pick(PLAIN)) + ">";
            case 8, 9 -> object("Part", depth - 1).name;
            case 10, 11 -> enumeration();
            case 12, 13 -> hierarchy(depth);
            case 14 -> wrapper();
            case 15 ->
                    pick(List.of(
                                    "EnumSet<%s>",
                                    "EnumMap<%s, String>", "TreeSet<%s>", "ArrayDeque<%s>"))
                            .formatted(enumeration());
            case 16 -> {
                program.isLossy |= oneIn(3);
                yield program.isLossy ? "Object" : "List<Value>";
            }
            default -> pick(PLAIN);
        };
    }

    private String element(int depth) {
        String type = boxed(anyType(depth - 1));
        return type.equals("List<Value>") ? "String" : type;
    }

    private static String boxed(String type) {
        return switch (type) {
            case "int" -> "Integer";
            case "char" -> "Character";
            case "long", "boolean", "double", "float" ->
                    type.substring(0, 1).toUpperCase(Locale.ROOT) + type.substring(1);
            default -> type;
        };
    }

    private String key() {
        return switch (random.nextInt(8)) {
            case 0 -> enumeration();
            case 1 -> wrapper();
            case 2, 3, 4 -> {
                Declaration key =
                        program.add(
                                "Key",
                                program.isKotlin
                                        ? Style.KOTLIN_VAL
                                        : pick(
                                                List.of(
                                                        Style.RECORD,
                                                        Style.RECORD,
                                                        Style.LOMBOK_VALUE)));
                key.members.add(new Member("code", "String"));
                // Jackson takes the only parameter of such a class for the whole value
                program.isLossy |= key.style == Style.LOMBOK_VALUE;
                String text = pick(List.of("", "code", "\"SKU \" + code"));
                key.body =
                        text.isEmpty()
                                ? ""
                                : program.isKotlin
                                        ? "override fun toString() = " + text
                                        : "public String toString() { return \"\" + "
                                                + text
                                                + "; }";
                if (oneIn(3)) {
                    key.members.add(new Member("number", "int"));
                }
                yield key.name;
            }
            case 5 -> oneIn(2) ? "List<String>" : hierarchy(1);
            default -> pick(KEYS);
        };
    }

    private String enumeration() {
        Declaration type = program.add("Stage", Style.ENUM);
        Stream.of("NEW", "PAID", "SHIPPED").forEach(name -> type.members.add(new Member(name, "")));
        switch (random.nextInt(6)) {
            case 0 -> type.members.get(1).annotations = "@JsonProperty(\"payed\")";
            case 1 ->
                    type.body =
                            program.isKotlin
                                    ? "override fun toString() = \"stage\""
                                    : "public String toString() { return \"stage\"; }";
            case 2 ->
                    type.body =
                            program.isKotlin
                                    ? "@JsonValue fun code() = name.lowercase()"
                                    : "@JsonValue public String code() { return"
                                            + " name().toLowerCase(); }";
            default -> {}
        }
        return type.name;
    }

    private String wrapper() {
        if (program.isKotlin && oneIn(2)) {
            Declaration value = program.add("CodeValue", Style.KOTLIN_VALUE);
            value.members.add(new Member("text", pick(List.of("String", "UUID", "long"))));
            return value.name;
        }
        Declaration type = program.add("Code", program.isKotlin ? Style.KOTLIN_VAL : Style.RECORD);
        type.members.add(new Member("text", "String"));
        type.body =
                program.isKotlin
                        ? "@JsonValue fun json() = text\n companion object { @JvmStatic @JsonCreator fun of(json: String) = %s(json) }"
                                .formatted(type.name)
                        : "@JsonValue String json() { return \"#\" + text; } @JsonCreator static %1$s of(String json) { return new %1$s(json.substring(1)); }"
                                .formatted(type.name);
        return type.name;
    }

    private String hierarchy(int depth) {
        Declaration parent = program.add("Payment", Style.SEALED);
        if (oneIn(3)) {
            parent.annotations =
                    "@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = \"kind\", include ="
                            + " JsonTypeInfo.As."
                            + pick(List.of("PROPERTY", "WRAPPER_OBJECT", "WRAPPER_ARRAY"))
                            + ")";
        }
        for (int i = 0; i < 2; i++) {
            Declaration child =
                    program.add("Card", program.isKotlin ? Style.KOTLIN_VAL : Style.RECORD);
            child.parent = parent.name;
            child.members.add(new Member(pick(NAMES), anyType(depth - 1)));
            child.members.add(new Member("rest", "long"));
        }
        return parent.name;
    }
}
