/// Puts a storage engine on a cluster: implement [dev.quorate.engine.RowEngine], and start the
/// nodes with [dev.quorate.engine.RowEngines].
@NullMarked
package dev.quorate.engine;

import org.jspecify.annotations.NullMarked;
