/// Communication between nodes: links over QUIC or TCP with mutual TLS, certificates and enrolment.
///
/// Start with [dev.quorate.transport.Links]. May use the core's `types`, `api` and `wire`.
@Internal
@NullMarked
package dev.quorate.transport;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
