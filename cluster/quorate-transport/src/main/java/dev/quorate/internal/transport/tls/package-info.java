/// Building, storing and verifying certificates and keys.
///
/// Peers are authenticated by mutual TLS with public-key pinning, so a certificate alone admits no
/// node.
@NullMarked
package dev.quorate.internal.transport.tls;

import org.jspecify.annotations.NullMarked;
