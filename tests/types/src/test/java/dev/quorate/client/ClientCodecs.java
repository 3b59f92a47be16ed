package dev.quorate.client;

import java.util.List;

/// The client's default codec, as it is with only one version of Jackson on the class path.
public final class ClientCodecs {
    private ClientCodecs() {}

    /// The codec for Jackson 2 or 3.
    public static MessageCodec of(int version) {
        return new DefaultCodec(
                new MapperChoice(
                        List.of(version == 2 ? new Jackson2Mapper() : new Jackson3Mapper())),
                /* allowsUntyped= */ false);
    }
}
