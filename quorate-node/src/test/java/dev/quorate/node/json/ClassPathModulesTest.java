package dev.quorate.node.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import dev.quorate.node.Json;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Enumeration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Programs that rely on a module of their class path run, and others keep their bytes.
class ClassPathModulesTest {
    @TempDir Path directory;

    interface Amount {}

    record Euros(long value) implements Amount {
        @Override
        public String toString() {
            return value + " EUR";
        }
    }

    record Invoice(Amount sum) {}

    /// Writes amounts as texts.
    public static final class AmountModule extends SimpleModule {
        private static final long serialVersionUID = 1L;

        public AmountModule() {
            JsonDeserializer<Euros> reader =
                    new JsonDeserializer<>() {
                        @Override
                        public Euros deserialize(JsonParser in, DeserializationContext context)
                                throws IOException {
                            return new Euros(Long.parseLong(in.getText().replace(" EUR", "")));
                        }
                    };
            addSerializer(Amount.class, ToStringSerializer.instance);
            addDeserializer(Amount.class, reader);
            addDeserializer(Euros.class, reader);
        }
    }

    /// Hides the modules of other tests, with which the mutants share one class path.
    private static final class OwnServices extends URLClassLoader {
        OwnServices(Path directory, ClassLoader parent) throws IOException {
            super(new URL[] {directory.toUri().toURL()}, parent);
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return findResources(name);
        }
    }

    @Test
    void aModuleIsUsedOnlyWhereTheStandardFormatFails() throws IOException {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (var loader = new OwnServices(directory, before)) {
            Thread.currentThread().setContextClassLoader(loader);
            assertThatThrownBy(() -> Json.codec(Invoice.class)).hasMessageContaining("Invoice.sum");
            Path services = Files.createDirectories(directory.resolve("META-INF/services"));
            Files.writeString(
                    services.resolve("com.fasterxml.jackson.databind.Module"),
                    AmountModule.class.getName());
            Invoice invoice = new Invoice(new Euros(5));
            Bytes released = Bytes.utf8("{\"sum\":\"5 EUR\"}");
            Codec<Invoice> found = Json.codec(Invoice.class);
            for (Codec<Invoice> codec :
                    List.of(
                            found,
                            found.legacy(),
                            found.strict(),
                            Json.codec(Invoice.class, List.of(new AmountModule())))) {
                assertThat(codec.encode(invoice)).isEqualTo(released);
                assertThat(codec.decode(released)).isEqualTo(invoice);
            }
            Codec<Euros> accepted = Json.codec(Euros.class);
            assertThat(accepted.decode(Bytes.utf8("\"5 EUR\""))).isEqualTo(new Euros(5));
            assertThat(accepted.encode(new Euros(5)).toUtf8()).isEqualTo("{\"value\":5}");
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
