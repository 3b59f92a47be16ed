/// Links and bulk transfers over TCP with TLS.
@NullMarked
package dev.quorate.internal.transport.tcp;

import org.jspecify.annotations.NullMarked;
