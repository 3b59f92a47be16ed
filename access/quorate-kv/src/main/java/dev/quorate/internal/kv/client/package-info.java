/// What the store adds to the state of clients: transactions, subscriptions and scripts.
@NullMarked
package dev.quorate.internal.kv.client;

import org.jspecify.annotations.NullMarked;
