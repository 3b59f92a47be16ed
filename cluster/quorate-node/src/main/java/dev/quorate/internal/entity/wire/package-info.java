/// The requests and results of entities, as logs and links carry them (`docs/formats/entity.md`).
@NullMarked
package dev.quorate.internal.entity.wire;

import org.jspecify.annotations.NullMarked;
