/// Private and durable files under the rules of Linux, macOS and Windows: [DurableFiles].
@NullMarked
package dev.quorate.storage.files;

import org.jspecify.annotations.NullMarked;
