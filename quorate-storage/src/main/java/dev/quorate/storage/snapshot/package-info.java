/// Files of snapshots and saved states.
@NullMarked
package dev.quorate.storage.snapshot;

import org.jspecify.annotations.NullMarked;
