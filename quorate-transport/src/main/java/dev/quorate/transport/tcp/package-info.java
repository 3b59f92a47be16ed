/// Links and bulk transfers over TCP with TLS.
@NullMarked
package dev.quorate.transport.tcp;

import org.jspecify.annotations.NullMarked;
