/// Links and bulk transfers over QUIC.
@NullMarked
package dev.quorate.internal.transport.quic;

import org.jspecify.annotations.NullMarked;
