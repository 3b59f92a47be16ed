/// The messages of entities, and their refusals. It needs only Java 17, so that programs which are
/// not nodes can share the classes of messages.
@NullMarked
package dev.quorate.message;

import org.jspecify.annotations.NullMarked;
