/// Runs services: their requests, saved states, moves, timers and watches. Start with
/// [ServiceMachine].
@NullMarked
package dev.quorate.internal.service;

import org.jspecify.annotations.NullMarked;
