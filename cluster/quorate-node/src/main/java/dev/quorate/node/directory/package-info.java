/// The exception of a node that must not start.
@NullMarked
package dev.quorate.node.directory;

import org.jspecify.annotations.NullMarked;
