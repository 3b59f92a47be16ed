/// Reads and checks settings. Start with [Settings]; [SettingKey] lists them all.
@NullMarked
package dev.quorate.internal.node.config;

import org.jspecify.annotations.NullMarked;
