/// The listener for clients that are not nodes. Start at [dev.quorate.listener.QuorateListener].
@NullMarked
package dev.quorate.listener;

import org.jspecify.annotations.NullMarked;
