/// The calls of [dev.quorate.node.TransactionClient]: turns an application's bodies into jobs of
/// the transaction runner.
///
/// A snapshot takes read locks on all groups, and keeps them only until each has opened a view, if
/// its machine has views.
@NullMarked
package dev.quorate.node.call;

import org.jspecify.annotations.NullMarked;
