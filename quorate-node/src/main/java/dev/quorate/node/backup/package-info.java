/// The steps of a backup and of a restore, without their files.
@NullMarked
package dev.quorate.node.backup;

import org.jspecify.annotations.NullMarked;
