/// Delivery of group 0 to the appliers that an application registers.
///
/// It is a change feed with a bounded backlog: a reader that falls behind it gets a snapshot.
@NullMarked
package dev.quorate.internal.feed;

import org.jspecify.annotations.NullMarked;
