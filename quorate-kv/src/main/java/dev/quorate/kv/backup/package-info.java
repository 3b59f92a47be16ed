/// The steps of a backup that involve the cluster; files are left to the caller.
@NullMarked
package dev.quorate.kv.backup;

import org.jspecify.annotations.NullMarked;
