/// An application's storage engine on a simulated cluster. Start with `SimEngines`.
@NullMarked
package dev.quorate.internal.kvsim.engines;

import org.jspecify.annotations.NullMarked;
