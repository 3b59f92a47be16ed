package dev.quorate.entities;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.message.Refusal;
import dev.quorate.node.Unique;
import org.junit.jupiter.api.Test;

class UniqueTest {
    private static final String ADDRESS = "a@example.org";

    private final EntityTester<String> addresses = EntityTester.of(Unique.of("email").entity());

    @Test
    void onlyItsOwnerFreesAValue() {
        addresses.ask(ADDRESS, new Unique.Claim("ada"));

        assertThat(addresses.ask(ADDRESS, new Unique.Release("bob"))).isFalse();
        assertThatThrownBy(() -> addresses.ask(ADDRESS, new Unique.Claim("bob")))
                .isInstanceOf(Refusal.class);

        assertThat(addresses.ask(ADDRESS, new Unique.Release("ada"))).isTrue();
        assertThat(addresses.ask(ADDRESS, new Unique.Claim("bob"))).isTrue();
    }
}
