/// The entries of the metadata group (group 0), and the facts that they establish.
///
/// Start with [dev.quorate.metadata.MetadataEntry] (the entries), then
/// [dev.quorate.metadata.MetadataView] (the result for readers). A
/// [dev.quorate.metadata.MetadataApplier] follows both.
@NullMarked
package dev.quorate.metadata;

import org.jspecify.annotations.NullMarked;
