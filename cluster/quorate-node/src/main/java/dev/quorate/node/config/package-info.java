/// The configuration of a node: `quorate.toml`, overridden by the environment, overridden by flags.
/// Start with [dev.quorate.node.config.QuorateConfig].
@NullMarked
package dev.quorate.node.config;

import org.jspecify.annotations.NullMarked;
