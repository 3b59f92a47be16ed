/// The metadata group (group 0): all cluster-wide facts, applied by one deterministic function on
/// every node.
///
/// Start with [dev.quorate.metadata.MetadataEntry] (the entries), then
/// [dev.quorate.metadata.MetadataState] (their effect), [dev.quorate.metadata.CacheApplier] (the
/// caller) and [dev.quorate.metadata.MetadataView] (the result for readers). Depends on `types`
/// only.
///
/// It is the control plane, as a replicated state machine that every node follows, not a separate
/// service.
@Internal
@NullMarked
package dev.quorate.metadata;

import dev.quorate.types.Internal;
import org.jspecify.annotations.NullMarked;
