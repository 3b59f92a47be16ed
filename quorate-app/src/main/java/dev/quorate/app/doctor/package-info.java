/// `quorate doctor` on machines whose nodes do not run, and its output (ADR 55).
@NullMarked
package dev.quorate.app.doctor;

import org.jspecify.annotations.NullMarked;
