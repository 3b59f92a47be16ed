/// What an `Entity` declares, as the runtime needs it: formats, handlers and backfills. Start with
/// [EntityType].
@NullMarked
package dev.quorate.internal.entity;

import org.jspecify.annotations.NullMarked;
