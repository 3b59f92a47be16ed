/// Why a connection was refused or closed, and how that is worded and logged.
@NullMarked
package dev.quorate.internal.transport.failure;

import org.jspecify.annotations.NullMarked;
