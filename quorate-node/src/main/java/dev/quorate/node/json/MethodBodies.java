package dev.quorate.node.json;

import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Instruction;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.ExceptionCatch;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds the bytecode for the [SymbolicExecution] of one class: that of the class, of its
/// superclasses, and of the same jar or directory.
final class MethodBodies {
    private final Class<?> root;
    private final CodeHash hashes;
    private final Map<Signature, Optional<Body>> found = new HashMap<>();
    private final IdentityHashMap<Instruction, Code> instructions = new IdentityHashMap<>();
    private final Map<Class<?>, Code> callbacks = new HashMap<>();

    /// The methods that are known to modify existing objects, or known not to.
    final IdentityHashMap<MethodModel, Boolean> writers = new IdentityHashMap<>();

    private record Code(Formula hash, List<MethodModel> methods) {
        static Code of(CodeHash code) {
            return new Code(
                    Formula.of(code.toString()).with(Formula.Trait.VARIES, code.varies()),
                    code.methods());
        }

        Formula formula(Predicate<MethodModel> writes) {
            return hash.with(Formula.Trait.WRITES, methods.stream().anyMatch(writes));
        }
    }

    private record Signature(Class<?> owner, String name, MethodTypeDesc type) {}

    /// @param isFinal whether no subclass can override the method
    record Body(
            List<CodeElement> code,
            Map<Label, Integer> positions,
            List<ExceptionCatch> handlers,
            boolean isFinal) {
        int positionOf(Label label) {
            return Objects.requireNonNull(positions.get(label));
        }
    }

    MethodBodies(Class<?> root) {
        this.root = root;
        hashes = CodeHash.of(root, _ -> false);
    }

    boolean isRoot(@Nullable Class<?> type) {
        return root.equals(type);
    }

    /// @throws SymbolicExecution.Unsupported if the class is missing
    Class<?> load(ClassDesc type) {
        try {
            return Class.forName(
                    type.descriptorString().replaceAll("^L|;$", "").replace('/', '.'),
                    /* initialize= */ false,
                    root.getClassLoader());
        } catch (ClassNotFoundException | LinkageError _) {
            throw new SymbolicExecution.Unsupported();
        }
    }

    /// The formula of an instruction, with the hash of the application's code that it uses.
    ///
    /// @param writes tells whether a method modifies existing objects
    Formula formulaOf(Instruction instruction, Predicate<MethodModel> writes) {
        Code code =
                instructions.computeIfAbsent(
                        instruction, _ -> Code.of(hashes.ofInstruction(instruction)));
        return code.formula(writes);
    }

    /// The formula of a new object, with the hash of its methods that libraries can call.
    Formula formulaOfNew(Class<?> type, Predicate<MethodModel> writes) {
        if (isRoot(type)) {
            return Formula.of("new").with(Formula.Trait.OPAQUE, /* applies= */ true);
        }
        // a class of the application may be renamed
        return CodeHash.isLibrary(type)
                ? Formula.of("new " + type.getName())
                : Formula.of(
                        CodeHash.subtypeOf(type),
                        callbacks
                                .computeIfAbsent(type, _ -> Code.of(hashes.ofCallbacks(type)))
                                .formula(writes));
    }

    /// The method that a call runs; null if it is of a library, or depends on an unknown receiver.
    ///
    /// @param receiver the class of the first argument, if that is known
    @Nullable Body find(InvokeInstruction call, @Nullable Class<?> receiver) {
        if (call.owner().asSymbol().isArray()) {
            return null;
        }
        String name = call.name().stringValue();
        Class<?> owner = load(call.owner().asSymbol());
        Body declared = find(owner, name, call.typeSymbol());
        if (call.opcode() == Opcode.INVOKESTATIC
                || call.opcode() == Opcode.INVOKESPECIAL
                || Modifier.isFinal(owner.getModifiers())
                || (declared != null && declared.isFinal())) {
            return declared;
        }
        return receiver == null ? null : find(receiver, name, call.typeSymbol());
    }

    /// A method that a class declares or inherits; null if it is of a library.
    @Nullable Body find(Class<?> owner, String name, MethodTypeDesc type) {
        return found.computeIfAbsent(new Signature(owner, name, type), this::search).orElse(null);
    }

    private Optional<Body> search(Signature wanted) {
        for (Class<?> own = wanted.owner(); own != null && isFollowed(own); ) {
            for (MethodModel method : hashes.methodsOf(own)) {
                if (method.methodName().equalsString(wanted.name())
                        && method.methodType().equalsString(wanted.type().descriptorString())) {
                    return method.code().map(_ -> bodyOf(method));
                }
            }
            own = own.getSuperclass();
        }
        return Optional.empty();
    }

    private boolean isFollowed(Class<?> type) {
        return hashes.isFollowed(type)
                || (type.isAssignableFrom(root) && !CodeHash.isLibrary(type));
    }

    /// The body of a method that has code.
    static Body bodyOf(MethodModel method) {
        CodeModel model = method.code().orElseThrow();
        List<CodeElement> code = model.elementList();
        Map<Label, Integer> positions = new HashMap<>();
        for (int at = 0; at < code.size(); at++) {
            if (code.get(at) instanceof LabelTarget target) {
                positions.put(target.label(), at);
            }
        }
        return new Body(
                code,
                positions,
                model.exceptionHandlers(),
                method.flags().has(AccessFlag.FINAL) || method.flags().has(AccessFlag.PRIVATE));
    }
}
