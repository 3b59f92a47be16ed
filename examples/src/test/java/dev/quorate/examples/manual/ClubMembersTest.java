package dev.quorate.examples.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.entities.EntityTester;
import dev.quorate.message.Refusal;
import dev.quorate.node.Quorate;
import dev.quorate.node.Unique;
import java.nio.file.Path;
import java.time.LocalDate;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClubMembersTest {
    @Test
    void aPrefixSelectsTheKeysWithTheSameFirstComponents() {
        EntityTester<ClubMembers.Member> members = EntityTester.of(ClubMembers.MEMBER);
        LocalDate day = LocalDate.ofEpochDay(255);
        for (int offset = -1; offset <= 1; offset++) {
            for (long number : List.of(Long.MAX_VALUE, 0L, Long.MIN_VALUE)) {
                members.ask(
                        "ada",
                        new ClubMembers.Visited(
                                new ClubMembers.Visit(day.plusDays(offset), number),
                                offset + "/" + Long.signum(number)));
            }
        }

        assertThat(members.ask("ada", new ClubMembers.PagesOn(day)))
                .containsExactly("0/-1", "0/0", "0/1");
        assertThat(members.ask("ada", new ClubMembers.PagesOn(day.plusDays(2)))).isEmpty();
    }

    @Test
    @Tag("full")
    void anAddressHasOneOwnerUntilItIsReleased(@TempDir Path directory) {
        try (Quorate node = Quorate.startSingle(directory, ClubMembers.ENTITIES)) {
            Function<String, Optional<String>> ownerOf =
                    email -> node.entity(ClubMembers.EMAIL.entity(), email).ask(new Unique.Owner());
            List<String> winners =
                    IntStream.range(0, 8)
                            .parallel()
                            .mapToObj(i -> "m" + i)
                            .filter(member -> {
                                try {
                                    ClubMembers.setEmail(node, member, "a@example.org");
                                    return true;
                                } catch (Refusal _) {
                                    return false;
                                }
                            })
                            .toList();
            assertThat(winners).containsExactly(ownerOf.apply("a@example.org").orElseThrow());

            ClubMembers.setEmail(node, "other", "b@example.org");
            assertThatThrownBy(() -> ClubMembers.setEmail(node, "other", "a@example.org"))
                    .isInstanceOf(Refusal.class);
            assertThat(ownerOf.apply("b@example.org")).contains("other");

            ClubMembers.setEmail(node, winners.getFirst(), "c@example.org");
            ClubMembers.setEmail(node, "other", "a@example.org");
            assertThat(ownerOf.apply("a@example.org")).contains("other");
            assertThat(ownerOf.apply("b@example.org")).isEmpty();
        }
    }
}
