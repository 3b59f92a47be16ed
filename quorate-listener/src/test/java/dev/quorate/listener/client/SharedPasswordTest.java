package dev.quorate.listener.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class SharedPasswordTest {
    private static final List<String> NODES = List.of("n1", "n2", "n12");

    @Test
    void theLatestPasswordStaysWhileAnyNodeHasAFile() {
        SplittableRandom random = new SplittableRandom(1);
        Set<String> withFile = new HashSet<>();
        String latest = "";
        String value = "";
        for (int start = 0; start < 500; start++) {
            String node = NODES.get(random.nextInt(NODES.size()));
            String hash = random.nextBoolean() ? "" : "hash" + start;
            if (hash.isEmpty()) {
                withFile.remove(node);
            } else {
                withFile.add(node);
                latest = hash;
            }

            value = SharedPassword.next(value, node, hash, NODES);

            assertThat(value).matches(withFile.isEmpty() ? "" : ".+ " + latest);
        }
    }

    @Test
    void onlyANodeWithAFileDropsAFormerMember() {
        assertThat(SharedPassword.next("n1,n7 old", "n1", "", NODES)).isEqualTo("n7 old");
        assertThat(SharedPassword.next("n7 old", "n2", "new", NODES)).isEqualTo("n2 new");
    }
}
