/// Hosts entities on a node ([dev.quorate.entities.Entities]), and tests their handlers without
/// one.
@NullMarked
package dev.quorate.entities;

import org.jspecify.annotations.NullMarked;
