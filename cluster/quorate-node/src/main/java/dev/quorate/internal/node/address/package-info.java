/// Network addresses as the configuration and the metadata write them.
@NullMarked
package dev.quorate.internal.node.address;

import org.jspecify.annotations.NullMarked;
