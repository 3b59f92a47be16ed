/// The parts of group 0 that applications do not see: its codec, cache, quotas and the tables of
/// clients. [CacheApplier] applies the entries, by one deterministic function on every node.
@NullMarked
package dev.quorate.internal.metadata;

import org.jspecify.annotations.NullMarked;
