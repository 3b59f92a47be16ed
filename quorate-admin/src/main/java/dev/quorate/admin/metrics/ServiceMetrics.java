package dev.quorate.admin.metrics;

import dev.quorate.entity.EntitySize;
import java.util.List;
import java.util.function.ToLongFunction;

/// The metrics of an application's services and entities.
final class ServiceMetrics {
    static final List<Metric> ALL =
            List.of(
                    new Metric(
                            "quorate_service_memory_bytes",
                            Metric.Kind.GAUGE,
                            List.of("service"),
                            "Estimated heap of a service's replicas on this node.",
                            from ->
                                    from.services().bytes().entrySet().stream()
                                            .map(one ->
                                                    Metric.Sample.of(
                                                            one.getValue().longValue(),
                                                            one.getKey()))
                                            .toList()),
                    Metric.gauge(
                            "quorate_service_memory_budget_bytes",
                            "Heap of all services at which the largest refuse to grow.",
                            from -> from.services().budgetBytes()),
                    ofEntities(
                            "quorate_entities",
                            "Entities of a type in the replicas of this node.",
                            EntitySize::count),
                    ofEntities(
                            "quorate_entity_bytes",
                            "Size of the keys, values and elements of these entities, without"
                                    + " compression.",
                            EntitySize::bytes));

    private ServiceMetrics() {}

    private static Metric ofEntities(String name, String help, ToLongFunction<EntitySize> figure) {
        return new Metric(
                name,
                Metric.Kind.GAUGE,
                List.of("type"),
                help,
                from ->
                        from.entities().entrySet().stream()
                                .map(one ->
                                        Metric.Sample.of(
                                                figure.applyAsLong(one.getValue()), one.getKey()))
                                .toList());
    }
}
