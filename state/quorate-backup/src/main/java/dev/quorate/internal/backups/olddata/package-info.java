/// Reads the archives of cluster versions 2 to 4, which are sequences of files, as
/// `docs/formats/changes.md` describes. No node writes them.
@NullMarked
package dev.quorate.internal.backups.olddata;

import org.jspecify.annotations.NullMarked;
