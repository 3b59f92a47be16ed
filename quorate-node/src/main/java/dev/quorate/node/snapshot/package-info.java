/// Taking, storing and fetching snapshots and saved states.
@NullMarked
package dev.quorate.node.snapshot;

import org.jspecify.annotations.NullMarked;
