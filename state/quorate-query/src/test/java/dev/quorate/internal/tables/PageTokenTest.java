package dev.quorate.internal.tables;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.tables.InvalidInput;
import dev.quorate.tables.Tuple;
import dev.quorate.tables.ValueType;
import dev.quorate.tables.Values;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import org.junit.jupiter.api.Test;

class PageTokenTest {
    private static final Bytes QUERY = Bytes.utf8("query");

    @Test
    void aTokenFitsOnlyItsQuery() {
        String token = PageToken.encode(QUERY, new BytesWriter().text("key").finish());
        assertThat(PageToken.<String>decode(QUERY, token, BytesReader::text)).isEqualTo("key");
        assertThatThrownBy(() -> PageToken.decode(Bytes.utf8("other"), token, BytesReader::text))
                .hasMessageContaining("another table");
    }

    @Test
    void aForgedPositionOfAnotherTypeIsRefused() {
        String token = PageToken.encode(QUERY, Values.write(new BytesWriter(), "text").finish());
        assertThatThrownBy(() ->
                        PageToken.decode(
                                QUERY,
                                token,
                                in -> Tuple.of(Values.read(in.rest(), ValueType.LONG))))
                .isInstanceOf(InvalidInput.class)
                .hasMessageContaining("damaged");
    }

    @Test
    void aClientLearnsThatItsPageSizeIsWrong() {
        for (int rows : new int[] {-1, 0, 5_001}) {
            assertThatThrownBy(() -> PageToken.requireSize(rows))
                    .isInstanceOfSatisfying(
                            InvalidInput.class,
                            refused ->
                                    assertThat(refused.reasonForClient())
                                            .contains("between 1 and 5000"));
        }
    }
}
