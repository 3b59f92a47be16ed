/// The memory of services: its measurement, its budget, and files for states that are being saved.
/// The process's file descriptors are divided here, too.
///
/// The budget is a soft quota, enforced by admission control before the log.
@NullMarked
package dev.quorate.internal.node.memory;

import org.jspecify.annotations.NullMarked;
