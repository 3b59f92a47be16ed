package dev.quorate.node.json;

import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Instruction;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The configuration that some bytecode can see, so that its hash changes with it: system
/// properties, environment variables, resources and files that it names, and static fields that
/// others fill.
final class ConfigurationReads {
    private static final Pattern READING =
            Pattern.compile(
                    "java/lang/(System\\.get(Property|Properties|env)|Integer\\.getInteger|Long\\.getLong|Boolean\\.getBoolean|Class(Loader)?\\.get(System)?Resource\\w*)|java/util/ResourceBundle\\.getBundle|java/nio/file/Files\\.(read\\w+|lines|new(InputStream|BufferedReader))|java/io/File(InputStream|Reader)\\.<init>|kotlin/io/FilesKt\\.read.*");

    /// Only so much of a resource or a file counts.
    private static final int BYTES_MAX = 1 << 20;

    private final Set<String> names = new TreeSet<>();
    private final Set<Field> readFields = new HashSet<>();
    private final Set<Field> writtenFields = new HashSet<>();
    private final Set<Class<?>> owners = new HashSet<>();
    private boolean readsOutside;

    /// Notes an instruction.
    ///
    /// @param classes gives a class of the application; null for others
    void note(Instruction instruction, Function<ClassDesc, @Nullable Class<?>> classes) {
        switch (instruction) {
            case ConstantInstruction constant
                    when constant.constantValue() instanceof String name ->
                    names.add(name);
            case ConstantInstruction constant
                    when constant.constantValue() instanceof ClassDesc type ->
                    Optional.ofNullable(classes.apply(type)).ifPresent(owners::add);
            case InvokeInstruction call ->
                    readsOutside |=
                            READING.matcher(
                                            call.owner().asInternalName()
                                                    + "."
                                                    + call.name().stringValue())
                                    .matches();
            case FieldInstruction field
                    when field.opcode() == Opcode.GETSTATIC || field.opcode() == Opcode.PUTSTATIC ->
                    fieldsOf(classes.apply(field.owner().asSymbol()))
                            .filter(one -> field.name().equalsString(one.getName()))
                            .forEach(
                                    (field.opcode() == Opcode.GETSTATIC
                                                    ? readFields
                                                    : writtenFields)
                                            ::add);
            default -> {}
        }
    }

    private static Stream<Field> fieldsOf(@Nullable Class<?> owner) {
        return owner == null ? Stream.empty() : Stream.of(owner.getDeclaredFields());
    }

    /// The present values; empty for code that reads none.
    ///
    /// @param root finds resources
    String describe(Class<?> root) {
        List<String> values = new ArrayList<>();
        for (Field field : readFields) {
            // one that the code changes itself is a counter or a cache
            if (!writtenFields.contains(field)
                    && (readsOutside || !Modifier.isFinal(field.getModifiers()))) {
                values.add(valueOf(field));
            }
        }
        for (String name : readsOutside ? names : Set.<String>of()) {
            if (!name.isEmpty()) {
                values.add(
                        Objects.toString(System.getProperty(name), "")
                                + Objects.toString(System.getenv(name), "")
                                + contentOf(name, root));
            }
        }
        values.removeIf(String::isEmpty);
        return values.isEmpty() ? "" : values.stream().sorted().toList().toString();
    }

    /// The text of a number, a string or an enum constant; empty for anything else.
    static String plainText(@Nullable Object value) {
        return value instanceof Number
                        || value instanceof String
                        || value instanceof Boolean
                        || value instanceof Character
                        || value instanceof Enum<?>
                        || value instanceof Duration
                ? (value instanceof AtomicLong
                                || value instanceof AtomicInteger
                                || value instanceof LongAdder
                        ? ""
                        : value.toString())
                : "";
    }

    private static String valueOf(Field field) {
        try {
            ClassUtil.checkAndFixAccess(field, true);
            String text = plainText(field.get(null));
            return text.isEmpty() ? "" : "=" + text;
        } catch (IllegalAccessException | IllegalArgumentException | LinkageError _) {
            return "";
        }
    }

    private String contentOf(String name, Class<?> root) {
        try {
            URL resource =
                    Stream.concat(
                                    Stream.of(root),
                                    owners.stream().sorted(Comparator.comparing(Class::getName)))
                            .flatMap(owner ->
                                    Stream.of(name, "/" + name, "/" + name + ".properties")
                                            .map(owner::getResource))
                            .filter(Objects::nonNull)
                            .findFirst()
                            .orElse(null);
            if (resource == null && Files.isRegularFile(Path.of(name))) {
                resource = Path.of(name).toUri().toURL();
            }
            // a separator names a whole directory
            if (resource == null || !name.matches(".*\\w")) {
                return "";
            }
            try (InputStream in = resource.openStream()) {
                return Long.toHexString(Hash64.of(Bytes.wrap(in.readNBytes(BYTES_MAX))));
            }
        } catch (IOException | InvalidPathException _) {
            return "";
        }
    }
}
