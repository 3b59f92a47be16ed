/// The memory of services: its measurement, its budget, and files for states that are being saved.
///
/// The budget is a soft quota, enforced by admission control before the log.
@NullMarked
package dev.quorate.node.memory;

import org.jspecify.annotations.NullMarked;
