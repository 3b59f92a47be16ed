/// Delivery of group 0 to the appliers that an application registers.
@NullMarked
package dev.quorate.feed;

import org.jspecify.annotations.NullMarked;
