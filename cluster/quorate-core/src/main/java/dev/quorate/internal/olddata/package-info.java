/// What is needed to apply the log entries of cluster versions below 7. No node writes such
/// entries, but a log may keep them for years.
@NullMarked
package dev.quorate.internal.olddata;

import org.jspecify.annotations.NullMarked;
