/// The measurements of `quorate doctor` on one machine, and the rules that derive findings from
/// those of all machines (ADR 55).
///
/// It measures the path MTU with padded probes, and clock offsets with Cristian's algorithm.
@NullMarked
package dev.quorate.internal.admin.doctor;

import org.jspecify.annotations.NullMarked;
