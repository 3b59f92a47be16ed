/// `quorate bench queries`: queries on three processes, against other systems and baselines.
@NullMarked
package dev.quorate.peers.queries;

import org.jspecify.annotations.NullMarked;
