/// Private and durable files under the rules of Linux, macOS and Windows: [DurableFiles].
@NullMarked
package dev.quorate.internal.storage.files;

import org.jspecify.annotations.NullMarked;
