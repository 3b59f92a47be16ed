/// A storage engine for tests, and the clients and checks of its scenarios.
package dev.quorate.internal.kvsim.listengine;
