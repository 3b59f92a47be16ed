/// Checks that run before a query.
@NullMarked
package dev.quorate.internal.query;

import org.jspecify.annotations.NullMarked;
