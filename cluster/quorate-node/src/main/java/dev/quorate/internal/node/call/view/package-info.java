/// Runs the bodies of read-only snapshots, which share views of slots.
@NullMarked
package dev.quorate.internal.node.call.view;

import org.jspecify.annotations.NullMarked;
