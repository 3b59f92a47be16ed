/// The protocol by which a node gets its certificate.
@NullMarked
package dev.quorate.internal.transport.enrolment;

import org.jspecify.annotations.NullMarked;
