/// What the scenarios of this module share: sockets, volumes, archives and checks of moves.
@NullMarked
package dev.quorate.internal.kvsim.cluster;

import org.jspecify.annotations.NullMarked;
