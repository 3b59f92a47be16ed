/// The bundled key–value store: a state machine on RocksDB and a listener for the Redis Cluster
/// protocol. Uses only the embedding API, like any other application.
///
/// Start with [dev.quorate.kv.KvServer].
@Internal
@NullMarked
package dev.quorate.kv;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
