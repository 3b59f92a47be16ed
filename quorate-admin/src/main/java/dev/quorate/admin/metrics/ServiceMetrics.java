package dev.quorate.admin.metrics;

import java.util.List;

/// The metrics of an application's services.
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
                            from -> from.services().budgetBytes()));

    private ServiceMetrics() {}
}
