/// What the calls of an application have in common: the node as they see it, the encoding of a call
/// to an entity or a service, and the versions of the program that serves them.
@NullMarked
package dev.quorate.internal.node.call;

import org.jspecify.annotations.NullMarked;
