package dev.quorate.examples;

import dev.quorate.examples.strict.StrictFileRules;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Writes changed copies of three classes of the running JDK, which follow [StrictFileRules].
final class StrictJdk {
    private static final ClassDesc RULES = ClassDesc.of(StrictFileRules.class.getName());
    private static final List<Class<?>> CHANGED =
            List.of(Files.class, FileChannel.class, FileSystems.getDefault().getClass());

    private StrictJdk() {}

    /// Writes the patched classes, and returns the JVM option that uses them.
    static String patchIn(Path directory) throws IOException {
        save(directory, StrictFileRules.class, bytesOf(StrictFileRules.class));
        int applied = 0;
        for (Class<?> type : CHANGED) {
            byte[] bytes = bytesOf(type);
            for (Method rule : rules()) {
                ClassModel model = ClassFile.of().parse(bytes);
                if (model.methods().stream().anyMatch(method -> matches(method, rule))) {
                    applied++;
                    bytes =
                            ClassFile.of()
                                    .transformClass(
                                            model,
                                            ClassTransform.transformingMethodBodies(
                                                    method -> matches(method, rule),
                                                    calling(rule)));
                }
            }
            save(directory, type, bytes);
        }
        if (applied != rules().size()) {
            throw new IllegalStateException("this JDK lacks the method of a rule");
        }
        return "--patch-module=java.base=" + directory;
    }

    private static List<Method> rules() {
        return Stream.of(StrictFileRules.class.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .toList();
    }

    private static MethodTypeDesc typeOf(Method rule) {
        return MethodType.methodType(rule.getReturnType(), rule.getParameterTypes())
                .describeConstable()
                .orElseThrow();
    }

    private static boolean matches(MethodModel method, Method rule) {
        return method.methodName().equalsString(rule.getName())
                && method.methodTypeSymbol().parameterList().equals(typeOf(rule).parameterList());
    }

    /// A rule with a result replaces the method; any other runs before it.
    private static CodeTransform calling(Method rule) {
        MethodTypeDesc type = typeOf(rule);
        boolean replaces = !type.returnType().equals(ConstantDescs.CD_void);
        return new CodeTransform() {
            @Override
            public void atStart(CodeBuilder code) {
                for (int slot = 0; slot < type.parameterCount(); slot++) {
                    code.aload(slot);
                }
                code.invokestatic(RULES, rule.getName(), type);
                if (replaces) {
                    code.areturn();
                }
            }

            @Override
            public void accept(CodeBuilder code, CodeElement element) {
                if (!replaces) {
                    code.with(element);
                }
            }
        };
    }

    private static String fileOf(Class<?> type) {
        return type.getName().replace('.', '/') + ".class";
    }

    private static byte[] bytesOf(Class<?> type) throws IOException {
        try (InputStream in = type.getResourceAsStream("/" + fileOf(type))) {
            return in.readAllBytes();
        }
    }

    private static void save(Path directory, Class<?> type, byte[] bytes) throws IOException {
        Path file = directory.resolve(fileOf(type));
        Files.createDirectories(file.getParent());
        Files.write(file, bytes);
    }
}
