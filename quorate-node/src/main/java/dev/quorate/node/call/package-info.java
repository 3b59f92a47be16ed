/// The calls of [dev.quorate.node.TransactionClient]: turns an application's bodies into jobs of
/// the transaction runner.
@NullMarked
package dev.quorate.node.call;

import org.jspecify.annotations.NullMarked;
