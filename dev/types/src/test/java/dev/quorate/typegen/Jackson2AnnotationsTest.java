package dev.quorate.typegen;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.client.MessageCodec;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.node.Json;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import javax.tools.ToolProvider;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Jackson 3 ignores the annotations of version 2's `databind`, and would rename stored fields.
class Jackson2AnnotationsTest {
    private static final String ANNOTATION =
            """
            package com.fasterxml.jackson.databind.annotation;
            @java.lang.annotation.Retention(java.lang.annotation.RetentionPolicy.RUNTIME)
            public @interface JsonNaming {}
            """;
    private static final String PROGRAM =
            """
            package old;
            import com.fasterxml.jackson.databind.annotation.JsonNaming;
            record Value(java.util.List<Part> parts) {}
            @JsonNaming record Part(long creditLimit) {}
            @JsonNaming @tools.jackson.databind.annotation.JsonNaming record Both(long creditLimit) {}
            """;

    @Test
    void nodesAndClientsRefuseThemEvenWithoutTheirJar(@TempDir Path directory) throws Exception {
        Path annotation = Files.writeString(directory.resolve("JsonNaming.java"), ANNOTATION);
        Path program = Files.writeString(directory.resolve("Value.java"), PROGRAM);
        assertThat(
                        ToolProvider.getSystemJavaCompiler()
                                .run(
                                        null,
                                        null,
                                        null,
                                        "-proc:none",
                                        "-d",
                                        directory.toString(),
                                        annotation.toString(),
                                        program.toString()))
                .isZero();
        Files.delete(
                directory.resolve("com/fasterxml/jackson/databind/annotation/JsonNaming.class"));

        try (URLClassLoader classes =
                new URLClassLoader(
                        new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            Class<?> value = classes.loadClass("old.Value");
            for (ThrowingCallable use :
                    List.<ThrowingCallable>of(
                            () -> Json.codec(value),
                            () -> Entity.of("t", 0L).with(Sorted.of("all", Long.class, value)),
                            () -> MessageCodec.json().requireDecodable(value))) {
                assertThatThrownBy(use)
                        .hasMessageContainingAll(
                                "old.Part", "@JsonNaming", "tools.jackson.databind");
            }
            MessageCodec.json().requireDecodable(classes.loadClass("old.Both"));
        }
    }
}
