/// The list of the cluster's problems: what each node reports, and the rules that judge it.
@NullMarked
package dev.quorate.internal.node.health;

import org.jspecify.annotations.NullMarked;
