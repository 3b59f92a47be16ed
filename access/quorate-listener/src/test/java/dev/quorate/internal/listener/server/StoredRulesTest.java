package dev.quorate.internal.listener.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a recovery reads from the rules of users, and writes.
class StoredRulesTest {
    @ParameterizedTest
    @CsvSource({
        "on nopass +@all, true",
        "on >secret +acl|setuser, true",
        "off >secret +@all, false",
        "on +@all, false",
        "on >secret +@all -acl, false",
        "on >secret +acl|list, false",
        "on >secret nonsense, false"
    })
    void onlyAUserWhoCanLogInManagesOthers(String rules, boolean expected) {
        assertThat(StoredRules.mayChangeUsers(rules)).isEqualTo(expected);
    }

    @Test
    void theDefaultUserOfAnOldClusterGetsNoClientCommands() {
        assertThat(StoredRules.ofDefaultUser("secret", /* predatesClientCommands= */ true))
                .doesNotContain("@quorate", "nopass", "secret");
        assertThat(StoredRules.ofDefaultUser("secret", /* predatesClientCommands= */ false))
                .contains("+@quorate")
                .doesNotContain("nopass", "secret");
    }
}
