package dev.quorate.internal.admin.metrics;

import dev.quorate.entity.EntitySize;
import dev.quorate.internal.entity.wire.OutboxReport;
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
                            EntitySize::bytes),
                    new Metric(
                            "quorate_outbox_items",
                            Metric.Kind.GAUGE,
                            List.of("type", "kind"),
                            "Messages and tasks in the outboxes of a type, in the replicas of this"
                                    + " node.",
                            from ->
                                    from.outbox().backlog().stream()
                                            .map(one ->
                                                    Metric.Sample.of(
                                                            one.count(), one.type(), one.kind()))
                                            .toList()),
                    new Metric(
                            "quorate_outbox_failing_items",
                            Metric.Kind.GAUGE,
                            List.of("type"),
                            "Tasks and queues among them that fail, or wait for an operator.",
                            from ->
                                    from.outbox().failing().stream()
                                            .map(one ->
                                                    Metric.Sample.of(
                                                            one.count(), one.oldest().type()))
                                            .toList()),
                    new Metric(
                            "quorate_outbox_oldest_failing_timestamp_seconds",
                            Metric.Kind.GAUGE,
                            List.of("type"),
                            "When the oldest of those was sent or started.",
                            from ->
                                    from.outbox().failing().stream()
                                            .map(one ->
                                                    Metric.Sample.of(
                                                            one.oldest().createdMicros() / 1e6,
                                                            one.oldest().type()))
                                            .toList()),
                    Metric.gauge(
                            "quorate_outbox_delay_seconds",
                            "How long the oldest message or task that this node should start has"
                                    + " been due.",
                            from -> from.outbox().delayMicros() / 1e6),
                    new Metric(
                            "quorate_index_progress_ratio",
                            Metric.Kind.GAUGE,
                            List.of("index"),
                            "How much of an index of entities is built on this node; 1 once it is"
                                    + " ready.",
                            from ->
                                    from.tables().indexes().stream()
                                            .map(one ->
                                                    Metric.Sample.of(one.progress(), one.name()))
                                            .toList()),
                    Metric.gauge(
                            "quorate_index_disk_bytes",
                            "Size of the files of these indexes.",
                            from -> from.tables().bytes()));

    private ServiceMetrics() {}

    private static Metric ofEntities(String name, String help, ToLongFunction<EntitySize> figure) {
        return new Metric(
                name,
                Metric.Kind.GAUGE,
                List.of("type"),
                help,
                from ->
                        from.entities().entrySet().stream()
                                .filter(one -> !OutboxReport.isOfOutbox(one.getKey()))
                                .map(one ->
                                        Metric.Sample.of(
                                                figure.applyAsLong(one.getValue()), one.getKey()))
                                .toList());
    }
}
