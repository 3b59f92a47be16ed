package dev.quorate.app;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.domain.properties.HasModifiers;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Defines the API: the classes that applications may use, and that later versions must keep.
final class ApiSurface {
    private static final String OURS = "dev.quorate.";
    private static final Set<String> PACKAGES =
            Set.of(
                    "api",
                    "client",
                    "entity",
                    "entities",
                    "indexes",
                    "changes",
                    "lock",
                    "listener",
                    "message",
                    "types",
                    "service",
                    "query",
                    "node",
                    "node.config",
                    "node.coordination");

    /// What the manuals and examples use outside these packages.
    private static final Set<String> CLASSES =
            Set.of(
                    "admin.NodeAdmin",
                    "admin.NodeMetrics",
                    "kv.KeyWatch",
                    "kv.KvStateMachines",
                    "kvsim.EntitySimulation",
                    "node.directory.StartRefused",
                    "sim.TestCluster",
                    "sim.OperationContract",
                    "sim.ServiceSimulation",
                    "sim.StateMachineContract",
                    "transport.JoinToken");

    /// What the manuals teach in packages that are not API as a whole, or whose jars have no
    /// descriptor: appliers of metadata, recovery from Java, the reading of a replaced state, and
    /// tables.
    private static final Pattern TAUGHT =
            Pattern.compile(
                    "(metadata\\.(CacheApplier|CatalogChange|CatalogHistory"
                            + "|CommittedEntry|DescriptorId|Founding|MetadataApplier"
                            + "|MetadataCache|MetadataEntry|MetadataState|MetadataView"
                            + "|MigrationChange|RoutingChange|TopologyChange)"
                            + "|node\\.recovery\\.(ClusterRecovery|StoppedMachines)"
                            + "|kv\\.command\\.(QueryCodec|KvQuery\\$Get)|tables\\..*)(\\$.*)?");

    /// Public only for Quorate's other packages, and `@hidden` in Javadoc.
    private static final Set<String> HIDDEN =
            Set.of(
                    "api.CauseWords",
                    "entity.EntityFormats",
                    "entity.EntityType",
                    "entity.LogTime",
                    "entity.StoredType",
                    "node.EntityClient",
                    "service.DetachedKey",
                    "node.SteppedNode",
                    "node.coordination.Appliers",
                    "node.coordination.CoordinatorLoop",
                    "query.LastWrites",
                    "service.ChangedByLoad",
                    "service.DataVersion",
                    "service.GrowthQuery",
                    "service.ServiceHeap",
                    "service.Spool",
                    "types.Backoff",
                    "types.Checksums",
                    "types.ClusterFeature",
                    "types.Prefixes",
                    "types.PrintableText",
                    "service.SnapshotQuery",
                    "service.WorkingKey");

    private ApiSurface() {}

    /// The API's own classes in a build, nested ones included.
    static Stream<JavaClass> declared(JavaClasses build) {
        return build.stream().filter(type -> isOurs(type) && isDeclared(type));
    }

    /// The names of the API's own classes and of those that their signatures name, without the
    /// internal parts.
    static List<String> promised(JavaClasses build, InternalParts internal) {
        Stream<JavaClass> taught = build.stream().filter(ApiSurface::isTaught);
        return Stream.concat(declared(build), taught)
                .filter(type -> !internal.hasClass(type.getName()))
                .flatMap(type ->
                        Stream.concat(
                                Stream.of(type), namedBy(type, member -> !isIn(internal, member))))
                .map(JavaClass::getName)
                .filter(name -> !internal.hasClass(name))
                .distinct()
                .sorted()
                .toList();
    }

    /// Whether all classes of a package are API, except the hidden ones.
    static boolean isWhole(String packageName) {
        return PACKAGES.contains(shortName(packageName)) || packageName.startsWith(OURS + "tables");
    }

    /// Whether the manuals teach a class whose package is not API as a whole.
    static boolean isTaught(JavaClass type) {
        return isOurs(type)
                && isReachable(type)
                && TAUGHT.matcher(shortName(type.getName())).matches();
    }

    /// Quorate's classes in the supertypes and the public and protected members of a class.
    static Stream<JavaClass> namedBy(JavaClass type) {
        return namedBy(type, _ -> true);
    }

    private static Stream<JavaClass> namedBy(JavaClass type, Predicate<JavaMember> counts) {
        List<JavaType> header = new ArrayList<>(type.getInterfaces());
        type.getSuperclass().ifPresent(header::add);
        header.addAll(type.getTypeParameters());
        Set<JavaClass> named = new HashSet<>();
        header.forEach(part -> named.addAll(part.getAllInvolvedRawTypes()));
        type.getMembers().stream()
                .filter(ApiSurface::isVisible)
                .filter(counts)
                .forEach(member -> named.addAll(member.getAllInvolvedRawTypes()));
        type.getCodeUnits().stream()
                .filter(ApiSurface::isVisible)
                .filter(counts)
                .forEach(member -> named.addAll(member.getExceptionTypes()));
        return named.stream().filter(one -> isOurs(one) && isVisible(one));
    }

    /// The name of a class or package without `dev.quorate.`.
    static String shortName(String name) {
        return name.substring(OURS.length());
    }

    private static boolean isDeclared(JavaClass type) {
        return isVisible(type)
                && !HIDDEN.contains(shortName(type.getName()))
                && type.getEnclosingClass()
                        .map(ApiSurface::isDeclared)
                        .orElseGet(() ->
                                PACKAGES.contains(shortName(type.getPackageName()))
                                        || CLASSES.contains(shortName(type.getName())));
    }

    private static boolean isReachable(JavaClass type) {
        return isVisible(type)
                && type.getEnclosingClass().map(ApiSurface::isReachable).orElse(true);
    }

    private static boolean isOurs(JavaClass type) {
        return type.getName().startsWith(OURS);
    }

    private static boolean isVisible(HasModifiers element) {
        Set<JavaModifier> modifiers = element.getModifiers();
        return modifiers.contains(JavaModifier.PUBLIC)
                || modifiers.contains(JavaModifier.PROTECTED);
    }

    private static boolean isIn(InternalParts internal, JavaMember member) {
        return internal.hasMember(
                member.getOwner().getName(),
                member.getName(),
                member instanceof JavaCodeUnit code
                        ? code.getRawParameterTypes().size()
                        : InternalParts.FIELD);
    }
}
