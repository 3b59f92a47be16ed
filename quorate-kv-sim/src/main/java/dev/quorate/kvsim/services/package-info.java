/// Services, with their backups and recovery.
@NullMarked
package dev.quorate.kvsim.services;

import org.jspecify.annotations.NullMarked;
