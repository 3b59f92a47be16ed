/// What a backup asks of groups and keeps of group 0, for the store and for applications alike.
@NullMarked
package dev.quorate.backup;

import org.jspecify.annotations.NullMarked;
