/// The memory of services: its measurement, its budget, and files for states that are being saved.
@NullMarked
package dev.quorate.node.memory;

import org.jspecify.annotations.NullMarked;
