/// A storage engine for tests, and the clients and checks of its scenarios.
@NullMarked
package dev.quorate.internal.kvsim.listengine;

import org.jspecify.annotations.NullMarked;
