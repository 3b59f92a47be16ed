/// Runs the handlers of entities on rows: in the log, at the coordinator of a transaction, and on
/// views (ADR 82).
@NullMarked
package dev.quorate.entities.machine;

import org.jspecify.annotations.NullMarked;
