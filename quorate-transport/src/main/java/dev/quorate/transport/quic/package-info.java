/// Links and bulk transfers over QUIC.
@NullMarked
package dev.quorate.transport.quic;

import org.jspecify.annotations.NullMarked;
