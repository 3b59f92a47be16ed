package dev.quorate.internal.listener.request;

/// Tells cluster clients to which nodes to send a command, and how to join the replies.
///
/// @see <a href="https://redis.io/docs/latest/develop/reference/command-tips/">Redis command
///   tips</a>
public enum CommandTip {
    ALL_SHARDS("request_policy:all_shards"),
    MULTI_SHARD("request_policy:multi_shard"),
    SPECIAL_REQUEST("request_policy:special"),
    SUM("response_policy:agg_sum"),
    ALL_SUCCEEDED("response_policy:all_succeeded"),
    SPECIAL_RESPONSE("response_policy:special"),
    ANY_OUTPUT("nondeterministic_output"),
    ANY_ORDER("nondeterministic_output_order");

    private final String text;

    CommandTip(String text) {
        this.text = text;
    }

    /// The name in the Redis protocol.
    public String text() {
        return text;
    }
}
