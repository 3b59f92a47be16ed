/// Building, storing and verifying certificates and keys.
@NullMarked
package dev.quorate.transport.tls;

import org.jspecify.annotations.NullMarked;
