/// The commands `Q.*` of `docs/reference/client-commands.md`: their arguments, replies and rights.
/// [dev.quorate.internal.remote.RemoteCalls] executes them. Start at
/// [dev.quorate.internal.listener.remote.RemoteCommands].
@NullMarked
package dev.quorate.internal.listener.remote;

import org.jspecify.annotations.NullMarked;
