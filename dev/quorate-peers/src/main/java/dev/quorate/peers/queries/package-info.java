/// `quorate bench queries`: queries on three processes, against baselines.
@NullMarked
package dev.quorate.peers.queries;

import org.jspecify.annotations.NullMarked;
