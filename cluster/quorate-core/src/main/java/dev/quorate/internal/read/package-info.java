/// The reads of a group as types: an application's query, or one of Quorate's own. Start with
/// [dev.quorate.internal.read.GroupQuery].
///
/// Some of them read an old state in several requests, as a cursor does on an MVCC snapshot.
/// [dev.quorate.internal.read.HeldViews] keeps those states under a lease that each request renews.
@NullMarked
package dev.quorate.internal.read;

import org.jspecify.annotations.NullMarked;
