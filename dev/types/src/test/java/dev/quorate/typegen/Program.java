package dev.quorate.typegen;

import java.util.ArrayList;
import java.util.List;

/// The classes of one generated application. The stored type is the one named `Value`.
final class Program {
    /// How a class with fields is written.
    enum Style {
        RECORD,
        BEAN,
        /// Final fields, getters and a constructor.
        IMMUTABLE,
        /// Like [#IMMUTABLE], with accessors such as `price()`, which Jackson does not find.
        FLUENT,
        LOMBOK_DATA,
        LOMBOK_VALUE,
        LOMBOK_BUILDER,
        KOTLIN_VAL,
        KOTLIN_VAR,
        /// A value class of Kotlin.
        KOTLIN_VALUE,
        ENUM,
        SEALED
    }

    /// A field, or a constant of an enum.
    static final class Member {
        String name;
        String type;
        String annotations = "";

        /// What it gets if the JSON lacks it; empty for null or 0.
        String initial = "";

        Member(String name, String type) {
            this.name = name;
            this.type = type;
        }
    }

    static final class Declaration {
        String name;
        final Style style;
        final List<Member> members = new ArrayList<>();
        String annotations = "";
        String parent = "";
        String body = "";

        Declaration(String name, Style style) {
            this.name = name;
            this.style = style;
        }

        boolean hasFields() {
            return style != Style.ENUM && style != Style.SEALED;
        }
    }

    final boolean isKotlin;
    final List<Declaration> types = new ArrayList<>();

    /// Whether it has a part that JSON cannot keep, so that a refusal is right.
    boolean isLossy;

    Program(boolean isKotlin) {
        this.isKotlin = isKotlin;
    }

    Declaration add(String prefix, Style style) {
        types.add(
                new Declaration(
                        prefix
                                + (types.isEmpty()
                                        ? ""
                                        : "Of"
                                                + (char) ('A' + types.size() % 26)
                                                + "x".repeat(types.size() / 26)),
                        style));
        return types.getLast();
    }
}
