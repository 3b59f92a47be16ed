/// A node inside an application, and its calls. Start with [dev.quorate.node.Quorate].
@NullMarked
package dev.quorate.node;

import org.jspecify.annotations.NullMarked;
