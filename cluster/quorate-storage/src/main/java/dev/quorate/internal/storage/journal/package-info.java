/// The inside of the journal: segments, records, replay and reclaiming of space.
@NullMarked
package dev.quorate.internal.storage.journal;

import org.jspecify.annotations.NullMarked;
