import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// An agent that swaps a mutant's classes into the running JVM. Most checks take less time than the
/// start of a JVM.
public final class Redefinition {
    private static Instrumentation jvm;

    private Redefinition() {}

    public static void premain(String options, Instrumentation instrumentation) {
        jvm = instrumentation;
    }

    /// Whether a check fails with the classes of a directory; false if the JVM cannot swap them in.
    static boolean failsWith(Path classes, BooleanSupplier fails)
            throws IOException, ClassNotFoundException, UnmodifiableClassException {
        List<ClassDefinition> mutated = new ArrayList<>();
        List<ClassDefinition> original = new ArrayList<>();
        ClassLoader loader = ClassLoader.getSystemClassLoader();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String name = classes.relativize(file).toString();
                // initialized now, so that no constant keeps a mutated value
                Class<?> type = Class.forName(name.replace(".class", "").replace('/', '.'));

                try (var in = loader.getResourceAsStream(name)) {
                    byte[] bytes = in.readAllBytes();
                    original.add(new ClassDefinition(type, bytes));
                    mutated.add(
                            new ClassDefinition(
                                    type, withMembers(bytes, ClassFile.of().parse(file))));
                }
            }
            jvm.redefineClasses(mutated.toArray(ClassDefinition[]::new));
        } catch (ClassNotFoundException | UnsupportedOperationException hasOtherMembers) {
            return false;
        }
        try {
            return fails.getAsBoolean();
        } finally {
            jvm.redefineClasses(original.toArray(ClassDefinition[]::new));
        }
    }

    /// Keeps the original's constant pool: HotSpot 25 crashes if the entry of a nest host moves.
    private static byte[] withMembers(byte[] original, ClassModel mutant) {
        ClassFile format = ClassFile.of();
        return format.transformClass(
                format.parse(original),
                ClassTransform.dropping(
                                part -> part instanceof FieldModel || part instanceof MethodModel)
                        .andThen(
                                ClassTransform.endHandler(type -> {
                                    mutant.fields().forEach(type);
                                    mutant.methods().forEach(type);
                                })));
    }
}
