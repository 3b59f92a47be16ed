/// Files of snapshots and saved states.
@NullMarked
package dev.quorate.internal.storage.snapshot;

import org.jspecify.annotations.NullMarked;
