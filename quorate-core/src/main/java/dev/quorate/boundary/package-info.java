/// The boundary around the application's code (ADR 66).
@NullMarked
package dev.quorate.boundary;

import org.jspecify.annotations.NullMarked;
