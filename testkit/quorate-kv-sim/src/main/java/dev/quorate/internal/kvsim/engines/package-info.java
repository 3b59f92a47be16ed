/// An application's storage engine on a simulated cluster. Start with `SimEngines`.
package dev.quorate.internal.kvsim.engines;
