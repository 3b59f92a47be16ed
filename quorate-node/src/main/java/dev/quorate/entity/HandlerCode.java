package dev.quorate.entity;

import dev.quorate.message.Write;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.InterfaceMethodRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.net.URL;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds calls of `send` and `start` in the class files of handlers, without running them (ADR 96).
///
/// @hidden
public final class HandlerCode {
    private static final String HANDLE = fileOf(EntityHandle.class);
    private static final Set<String> SENDING = Set.of("send", "start");

    /// One jar may contain all libraries of an application.
    private static final int CLASSES_MAX = 5_000;

    private HandlerCode() {}

    /// Keeps the application's object, whose class a lambda would hide.
    sealed interface Declared {
        Object handler();
    }

    record OfWrite<S, R extends @Nullable Object, M extends Write<R>>(
            Class<M> message, BiFunction<EntityHandle<S>, M, R> handler)
            implements Declared, BiFunction<EntityView<Object>, Object, @Nullable Object> {
        @Override
        @SuppressWarnings("unchecked") // the handle decodes values as S
        public @Nullable Object apply(EntityView<Object> handle, Object one) {
            return handler.apply((EntityHandle<S>) handle, message.cast(one));
        }
    }

    record OfTimer<S>(Consumer<EntityHandle<S>> handler)
            implements Declared, Consumer<EntityHandle<Object>> {
        @Override
        @SuppressWarnings("unchecked") // the handle decodes values as S
        public void accept(EntityHandle<Object> handle) {
            handler.accept((EntityHandle<S>) handle);
        }
    }

    /// The name of a class that sends messages or starts tasks: one that declares a handler, or
    /// that such a class refers to, directly or not. In other jars, only classes that are passed a
    /// handle are read. A call that this misses stops its replica instead (rule K8).
    public static Optional<String> senderIn(Collection<EntityType> types) {
        return types.stream()
                .flatMap(type ->
                        Stream.<Object>concat(
                                type.handlers().values().stream().map(EntityType.Handler::code),
                                Stream.ofNullable(type.timer())))
                .filter(Declared.class::isInstance)
                .<Class<?>>map(code -> ((Declared) code).handler().getClass())
                .<Class<?>>map(type -> type.isHidden() ? type.getNestHost() : type)
                .distinct()
                .flatMap(root -> senderFrom(root).stream())
                .findFirst();
    }

    private static Optional<String> senderFrom(Class<?> root) {
        String first = fileOf(root);
        String jar = jarOf(root, first);
        ArrayDeque<String> open = new ArrayDeque<>(List.of(first));
        Set<String> queued = new HashSet<>(List.of(first, HANDLE));
        Set<String> seen = new HashSet<>();
        while (!open.isEmpty()) {
            String name = open.remove();
            for (PoolEntry entry : constantsOf(root, name)) {
                if (entry instanceof InterfaceMethodRefEntry call
                        && call.owner().name().equalsString(HANDLE)
                        && SENDING.contains(call.name().stringValue())) {
                    return Optional.of(name.replace('/', '.'));
                }
                if (entry instanceof ClassEntry used
                        && seen.size() < CLASSES_MAX
                        && seen.add(used.asInternalName())
                        && jar.equals(jarOf(root, used.asInternalName()))
                        && queued.add(used.asInternalName())) {
                    open.add(used.asInternalName());
                }
                if (entry instanceof MemberRefEntry member
                        && member.type().stringValue().contains(HANDLE)
                        && queued.add(member.owner().asInternalName())) {
                    open.add(member.owner().asInternalName());
                }
            }
        }
        return Optional.empty();
    }

    private static String fileOf(Class<?> type) {
        return type.getName().replace('.', '/');
    }

    /// The URL of a class file without its package and name; empty for a class without a file.
    private static String jarOf(Class<?> root, String name) {
        URL file = root.getResource("/" + name + ".class");
        return file == null
                ? ""
                : file.toString()
                        .replaceFirst("(/[^/]*){%d}$".formatted(name.split("/", -1).length), "");
    }

    /// None for a generated or unreadable class, which must not prevent a start.
    private static Iterable<PoolEntry> constantsOf(Class<?> root, String name) {
        try (InputStream in = root.getResourceAsStream("/" + name + ".class")) {
            return in == null ? List.of() : ClassFile.of().parse(in.readAllBytes()).constantPool();
        } catch (IOException | IllegalArgumentException _) {
            return List.of();
        }
    }
}
