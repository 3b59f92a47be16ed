/// Metrics of a node for Prometheus. [Metrics] lists them all; the page
/// `docs/operations/metrics.md` is generated from that list.
@NullMarked
package dev.quorate.internal.admin.metrics;

import org.jspecify.annotations.NullMarked;
