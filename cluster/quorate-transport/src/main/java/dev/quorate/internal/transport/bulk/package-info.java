/// Paced transfers of snapshots, on connections of their own.
///
/// The receiver controls the flow with a window that grows on long links.
@NullMarked
package dev.quorate.internal.transport.bulk;

import org.jspecify.annotations.NullMarked;
