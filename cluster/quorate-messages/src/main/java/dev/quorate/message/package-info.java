/// The messages of entities, and their refusals. Nodes and clients share them.
@NullMarked
package dev.quorate.message;

import org.jspecify.annotations.NullMarked;
