/// Redis commands, the model that predicts their replies, and the checks of their histories.
@NullMarked
package dev.quorate.internal.kvsim.redis;

import org.jspecify.annotations.NullMarked;
