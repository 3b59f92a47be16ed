/// Redis's own format of values: RDB files, and the payloads of its `DUMP`.
///
/// Start with [dev.quorate.internal.kv.rdb.RdbReader]. Depends on `types`, and on the library
/// redis-replicator for the encodings of lengths, strings and ziplist elements (ADR 53).
@NullMarked
package dev.quorate.internal.kv.rdb;

import org.jspecify.annotations.NullMarked;
