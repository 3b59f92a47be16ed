/// Why a change of certificates, keys or tokens was refused.
@NullMarked
package dev.quorate.node.identity;

import org.jspecify.annotations.NullMarked;
