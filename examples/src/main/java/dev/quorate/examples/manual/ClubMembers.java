package dev.quorate.examples.manual;

import dev.quorate.entities.Entities;
import dev.quorate.entity.Entity;
import dev.quorate.entity.Sorted;
import dev.quorate.message.Read;
import dev.quorate.message.Write;
import dev.quorate.node.Quorate;
import dev.quorate.node.Unique;
import java.time.LocalDate;
import java.util.List;

/// The examples of unique values and prefixes in `docs/entities.md`.
public final class ClubMembers {
    record Member(String email) {}

    record Visit(LocalDate day, long number) {}

    /// Replies with the former address.
    record SetEmail(String email) implements Write<String> {}

    record Visited(Visit visit, String page) implements Write<Void> {}

    record PagesOn(LocalDate day) implements Read<List<String>> {}

    static final Sorted<Visit, String> VISITS = Sorted.of("visits", Visit.class, String.class);

    static final Entity<Member> MEMBER =
            Entity.of("member", new Member(""))
                    .with(VISITS)
                    .onWrite(
                            SetEmail.class,
                            (member, set) -> {
                                String former = member.get().email();
                                member.set(new Member(set.email()));
                                return former;
                            })
                    .onWrite(
                            Visited.class,
                            (member, visited) -> {
                                member.put(VISITS, visited.visit(), visited.page());
                                return null;
                            })
                    .onRead(
                            PagesOn.class,
                            (member, on) -> member.range(VISITS).withPrefix(on.day()).values());

    static final Unique EMAIL = Unique.of("email");
    static final Entities ENTITIES = Entities.of(MEMBER, EMAIL.entity());

    static void setEmail(Quorate node, String id, String email) {
        node.transact(
                List.of(id, email),
                tx -> {
                    EMAIL.release(tx, tx.ask(MEMBER, id, new SetEmail(email)), id);
                    EMAIL.claim(tx, email, id);
                    return null;
                });
    }

    private ClubMembers() {}
}
