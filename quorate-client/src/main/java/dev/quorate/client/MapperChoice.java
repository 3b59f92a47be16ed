package dev.quorate.client;

import dev.quorate.mapping.TypeGraph;
import dev.quorate.mapping.ValueComparison;
import java.lang.reflect.Type;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Chooses the mapper for each type: the first version of Jackson that reads it, with only those
/// modules of the class path that concern its classes. So an unrelated jar changes no JSON.
/// Thread-safe.
final class MapperChoice {
    private static final String REMEDY =
            "add jackson-databind 2 with jackson-datatype-jsr310, jackson-datatype-jdk8,"
                    + " jackson-module-parameter-names, and the modules that the nodes use for it,"
                    + " such as jackson-module-kotlin";

    private final List<ClientMapper> versions;
    private final Map<Type, Chosen> byType = new ConcurrentHashMap<>();
    private final Map<List<Object>, ClientMapper> byModules = new ConcurrentHashMap<>();

    /// @param whyUnreadable empty if the mapper reads the type; else the cause and the remedy
    record Chosen(ClientMapper mapper, ValueComparison comparison, String whyUnreadable) {}

    /// @param versions at least one, without further modules
    MapperChoice(List<ClientMapper> versions) {
        this.versions = versions;
    }

    Chosen of(Type type) {
        Chosen known = byType.get(type);
        return known != null ? known : byType.computeIfAbsent(type, this::choose);
    }

    private Chosen choose(Type type) {
        Set<Class<?>> classes = TypeGraph.classesOf(type);
        boolean isKotlin = classes.stream().anyMatch(TypeGraph::isKotlin);
        Chosen best = null;
        int bestRank = -1;
        for (ClientMapper plain : versions) {
            List<Object> related =
                    plain.foundModules().stream()
                            .filter(one ->
                                    isKotlinModule(one)
                                            ? isKotlin
                                            : concerns(plain, one, type, classes))
                            .toList();
            ClientMapper mapper = with(plain, related);
            String why = mapper.whyUnreadable(type);
            // the nodes have the modules for these classes, so the version that has them, too, is
            // closer
            int rank = why.isEmpty() ? 1 + related.size() : 0;
            if (rank > bestRank) {
                best =
                        new Chosen(
                                mapper,
                                new ValueComparison(mapper),
                                why.isEmpty() ? "" : why + "; " + REMEDY);
                bestRank = rank;
            }
        }
        return Objects.requireNonNull(best);
    }

    private ClientMapper with(ClientMapper plain, List<Object> modules) {
        return modules.isEmpty() ? plain : byModules.computeIfAbsent(modules, plain::with);
    }

    private static boolean isKotlinModule(Object module) {
        return module.getClass().getName().endsWith(".jackson.module.kotlin.KotlinModule");
    }

    /// Whether a module makes the type readable, or has a format or annotations for one of its
    /// classes.
    private boolean concerns(ClientMapper plain, Object module, Type type, Set<Class<?>> classes) {
        ClientMapper extended = with(plain, List.of(module));
        return !plain.whyUnreadable(type).equals(extended.whyUnreadable(type))
                || classes.stream()
                        .anyMatch(one ->
                                extended.hasMixIn(one)
                                        || plain.describe(one).isBean()
                                                != extended.describe(one).isBean()
                                        || (!one.isInterface()
                                                && plain.whyUnreadable(one).isEmpty()
                                                        != extended.whyUnreadable(one).isEmpty()));
    }
}
