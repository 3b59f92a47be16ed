/// A link to a peer on any protocol: dialling, hello, frames and queues.
@NullMarked
package dev.quorate.transport.link;

import org.jspecify.annotations.NullMarked;
