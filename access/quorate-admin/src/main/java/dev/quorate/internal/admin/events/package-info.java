/// The events that a node records for operators, and their file (ADR 55).
@NullMarked
package dev.quorate.internal.admin.events;

import org.jspecify.annotations.NullMarked;
