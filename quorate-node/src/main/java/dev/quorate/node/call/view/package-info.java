/// Runs the bodies of read-only snapshots, which share views of slots.
@NullMarked
package dev.quorate.node.call.view;

import org.jspecify.annotations.NullMarked;
