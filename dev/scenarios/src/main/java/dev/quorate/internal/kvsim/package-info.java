/// The scenarios of the store, of entities and of clients. Their parts are below this package, by
/// subject.
@NullMarked
package dev.quorate.internal.kvsim;

import org.jspecify.annotations.NullMarked;
