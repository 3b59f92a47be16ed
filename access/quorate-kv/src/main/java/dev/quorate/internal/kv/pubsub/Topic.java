package dev.quorate.internal.kv.pubsub;

/// What a client subscribes to.
public enum Topic {
    CHANNEL("subscribe", "unsubscribe", "message"),
    /// All channels whose names match.
    PATTERN("psubscribe", "punsubscribe", "pmessage"),
    /// A channel with messages of its own, in the slot of its name.
    SHARD_CHANNEL("ssubscribe", "sunsubscribe", "smessage");

    private final String subscribe;
    private final String unsubscribe;
    private final String message;

    Topic(String subscribe, String unsubscribe, String message) {
        this.subscribe = subscribe;
        this.unsubscribe = unsubscribe;
        this.message = message;
    }

    /// The command that begins a subscription.
    String subscribe() {
        return subscribe;
    }

    /// The command that ends one.
    String unsubscribe() {
        return unsubscribe;
    }

    /// First word of a message.
    String message() {
        return message;
    }
}
