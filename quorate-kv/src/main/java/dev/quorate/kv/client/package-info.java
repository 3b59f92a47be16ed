/// What the store adds to the state of clients: transactions, subscriptions and scripts.
@NullMarked
package dev.quorate.kv.client;

import org.jspecify.annotations.NullMarked;
