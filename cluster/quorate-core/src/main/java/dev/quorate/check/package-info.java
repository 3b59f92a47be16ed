/// The results of comparing the replicas of a group, and the progress of a repair. Start with
/// [dev.quorate.check.CheckRecord].
@NullMarked
package dev.quorate.check;

import org.jspecify.annotations.NullMarked;
