/// Guards the replay of scripts in the logs of cluster versions 2 and 3.
@NullMarked
package dev.quorate.internal.kv.olddata;

import org.jspecify.annotations.NullMarked;
