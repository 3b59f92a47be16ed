/// The bundled key–value store: a state machine on RocksDB and a listener for the Redis Cluster
/// protocol. Uses only the embedding API, like any other application.
///
/// Start with [dev.quorate.internal.kv.KvServer].
@NullMarked
package dev.quorate.internal.kv;

import org.jspecify.annotations.NullMarked;
