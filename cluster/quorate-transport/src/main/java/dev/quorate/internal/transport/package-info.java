/// Communication between nodes: links over QUIC or TCP with mutual TLS, certificates and enrolment.
///
/// Start with [dev.quorate.internal.transport.Links]. May use the core's `types`, `api` and `wire`.
@NullMarked
package dev.quorate.internal.transport;

import org.jspecify.annotations.NullMarked;
