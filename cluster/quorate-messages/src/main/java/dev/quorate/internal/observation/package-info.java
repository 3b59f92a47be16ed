/// What nodes and clients share to report their work to Micrometer.
@NullMarked
package dev.quorate.internal.observation;

import org.jspecify.annotations.NullMarked;
