/// Other systems and Quorate's embedding API, each with three members in one process, under the
/// same load.
@NullMarked
package dev.quorate.peers;

import org.jspecify.annotations.NullMarked;
