package dev.quorate.internal.node.config;

import java.util.Locale;

/// Reads the ids of nodes, groups and vShards: as numbers, or as Quorate prints them.
public enum IdText {
    /// `3` or `n3`.
    NODE('n', "a node"),
    /// `3` or `g3`.
    GROUP('g', "a group"),
    /// `3` or `v3`.
    VSHARD('v', "a vShard");

    private final char prefix;
    private final String noun;

    IdText(char prefix, String noun) {
        this.prefix = prefix;
        this.noun = noun;
    }

    /// The number in an id.
    ///
    /// @throws IllegalArgumentException if the text is no id of this kind
    public long parse(String text) {
        String id = text.strip().toLowerCase(Locale.ROOT);
        if (!id.matches(prefix + "?\\d{1,18}")) {
            throw new IllegalArgumentException(
                    "'%s' is not %s id such as 3 or %s3".formatted(text, noun, prefix));
        }
        return Long.parseLong(id.charAt(0) == prefix ? id.substring(1) : id);
    }
}
