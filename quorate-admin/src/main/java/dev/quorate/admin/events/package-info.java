/// The events that a node records for operators, and their file (ADR 78).
@NullMarked
package dev.quorate.admin.events;

import org.jspecify.annotations.NullMarked;
