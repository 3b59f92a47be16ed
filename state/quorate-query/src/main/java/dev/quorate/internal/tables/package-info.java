/// Encodings of values, terms and pages that tables and indexes share.
@NullMarked
package dev.quorate.internal.tables;

import org.jspecify.annotations.NullMarked;
