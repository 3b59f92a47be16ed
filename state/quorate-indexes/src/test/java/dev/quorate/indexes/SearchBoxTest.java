package dev.quorate.indexes;

import static dev.quorate.tables.relation.Expr.column;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.entity.Entity;
import dev.quorate.indexes.Tickets.Put;
import dev.quorate.indexes.Tickets.Ticket;
import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.search.Hit;
import dev.quorate.tables.search.SearchBox;
import dev.quorate.tables.search.Text;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Search boxes on a real node.
@Tag("full")
@Tag("always")
class SearchBoxTest {
    private static final SearchBox BOX =
            SearchBox.of(Tickets.PLAIN.tableWithRecords(), "title", 3).and("text", 1);

    @TempDir Path directory;
    private Tickets tickets;

    @BeforeEach
    void start() {
        tickets = Tickets.indexed(directory);
    }

    @AfterEach
    void stop() {
        tickets.close();
    }

    private List<String> search(String typed) {
        return BOX.search(tickets.all(), typed, 100, null).page().map(Hit::key).items();
    }

    @Test
    void findsTextAsPeopleTypeIt() {
        List<List<String>> cases =
                List.of(
                        List.of("Zürich", "zurich", "ZÜR"),
                        List.of("cafe\u0301", "caf\u00e9", "cafe"),
                        List.of("O’Brien", "O'Brien", "brien"),
                        List.of("john.doe@corp.example", "doe", "john.doe@corp.ex"),
                        List.of("Straße in Łódź, Ærø", "strasse lodz aero"),
                        List.of("İSTANBUL Diyarbakır", "istanbul diyarbakir"),
                        List.of("ΟΔΌΣ", "οδος", "οδοσ"),
                        List.of("Ёлка", "елка"),
                        List.of("ｆｕｌｌ ﬁle Donau\u00addampf", "full file donaudampf"),
                        List.of("Acme™ Widget 2½ inch", "acme widget", "2 inch"),
                        List.of("کتاب فارسی", "كتاب فارسي"),
                        List.of("Việt Nam", "viet nam"),
                        List.of("مُحَمَّد ١٢٣", "محمد 123"),
                        List.of("हिन्दी भाषा", "हिन्दी"),
                        List.of("東京の天気は晴れです", "東京", "天気 東京", "晴"),
                        List.of("京都の東", "京都"),
                        List.of("ソフトウェアエンジニア", "エンジニア", "ｴﾝｼﾞﾆｱ"),
                        List.of("서울에서 만나요 아이폰15", "서울", "아이폰 15", "\"서울에서 만나요\""),
                        List.of("สวัสดีครับยินดีต้อนรับ", "ยินดี", "ต้อนรับ"));
        cases.forEach(one -> tickets.write(one.getFirst(), Ticket.of("", one.getFirst())));
        for (List<String> one : cases) {
            one.forEach(
                    typed -> assertThat(search(typed)).as(typed).containsExactly(one.getFirst()));
        }
    }

    @Test
    void needsAllWordsAndPhrasesAndRanksByWeight() {
        tickets.write("title", Ticket.of("red printer", "it is broken"));
        tickets.write("text", Ticket.of("help me", "printer is red"));
        tickets.write("longer", Ticket.of("help me", "printers are red"));
        assertThat(search("red printer")).containsExactly("title", "text", "longer");
        assertThat(search("printer red")).containsExactly("title", "text");
        assertThat(search("broken red")).containsExactly("title");
        assertThat(search("“red printer”")).containsExactly("title");
        assertThat(search("\"red print\"")).isEmpty();
        assertThat(search("help \"red")).containsExactlyInAnyOrder("text", "longer");
        assertThat(search(" ?! ")).isEmpty();
        Hit best =
                BOX.fetch(EntityTable.RECORD)
                        .search(tickets.all(), "broken", 1, null)
                        .page()
                        .items()
                        .getFirst();
        assertThat(Tickets.PLAIN.recordOf(best.row()).title()).isEqualTo("red printer");
        assertThatThrownBy(() ->
                        EntityTable.of(Entity.of("other", Ticket.of("", ""))).recordOf(best.row()))
                .hasMessageContaining("is of table ticket");
    }

    @Test
    void anyTextIsASearchThatFindsItself() {
        Random random = new Random(1);
        String alphabet = "\"\" ab*(\\-:\0\n\u0301\u200d東京ーกี서ﷺ㌀ß1😀";
        for (int i = 0; i < 150; i++) {
            String text =
                    random.ints(
                                    1 + random.nextInt(i % 10 == 0 ? 1_500 : 12),
                                    0,
                                    alphabet.codePointCount(0, alphabet.length()))
                            .map(at -> alphabet.codePoints().toArray()[at])
                            .collect(
                                    StringBuilder::new,
                                    StringBuilder::appendCodePoint,
                                    StringBuilder::append)
                            .toString();
            tickets.write("k", Ticket.of("", "word " + text));
            assertThat(search("word " + text)).as(text).containsExactly("k");
        }
        for (String text :
                List.of(
                        "\ud800",
                        "a".repeat(1_000_000),
                        "e" + "\u0301\u0323".repeat(100_000),
                        "㌀".repeat(5_000))) {
            assertThat(search("absent " + text)).isEmpty();
        }
    }

    /// A search that indexed these texts itself would exceed its memory.
    @Test
    void recentWritesOfAnotherTenantAreNotIndexedForASearch() {
        tickets.write("own", Ticket.of("printer", ""));
        for (int i = 0; i < 10; i++) {
            tickets.write(
                    "large" + i,
                    new Ticket(
                            "other", 0L, null, List.of(), "", "printer " + "word ".repeat(80_000)));
            assertThat(
                            BOX.where(column("tenant").eq("t"))
                                    .search(tickets.all().memory(1 << 20), "printer", 5, null)
                                    .total())
                    .isOne();
        }
    }

    /// Rule X13.
    @Test
    void pagesStayInPlaceWhileOtherRowsChangeTheStatistics() {
        Map<String, Put> writes = new TreeMap<>();
        for (long i = 0; i < 2_000; i++) {
            writes.put(
                    "k" + i,
                    new Put(
                            new Ticket(
                                    "t" + i % 50,
                                    i,
                                    null,
                                    List.of(),
                                    "",
                                    "printer " + "and ".repeat((int) i % 7))));
        }
        tickets.write(writes);
        SearchBox box = BOX.where(column("tenant").eq("t7"));
        tickets.awaitRowsRead(40, all -> box.search(all, "printer", 10, null));
        tickets.awaitRowsRead(
                40,
                all ->
                        Text.of(Tickets.PLAIN.table(), "text")
                                .where(column("tenant").eq("t7"))
                                .search(all, "printer", 10));
        List<String> expected =
                box.search(tickets.all(), "printer", 100, null).page().map(Hit::key).items();
        List<String> found = new ArrayList<>();
        String token = "";
        do {
            SearchBox.Result result = box.search(tickets.all(), "printer", 3, token);
            assertThat(result.total()).isEqualTo(40);
            found.addAll(result.page().map(Hit::key).items());
            token = result.page().next();
            tickets.write("other" + found.size(), Ticket.of("", "something else ".repeat(100)));
        } while (!token.isEmpty() && found.size() < 100);
        assertThat(found).hasSize(40).isEqualTo(expected);
        String next = box.search(tickets.all(), "printer", 3, null).page().next();
        assertThatThrownBy(() -> BOX.search(tickets.all(), "printer", 3, next))
                .isInstanceOf(InvalidInput.class);
        assertThatThrownBy(() -> box.search(tickets.all(), "print", 3, next))
                .isInstanceOf(InvalidInput.class);
    }
}
