/// Services, with their backups and recovery.
@NullMarked
package dev.quorate.internal.kvsim.services;

import org.jspecify.annotations.NullMarked;
