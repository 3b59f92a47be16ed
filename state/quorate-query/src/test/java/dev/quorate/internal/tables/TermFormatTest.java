package dev.quorate.internal.tables;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.tables.Column;
import java.util.List;
import java.util.stream.Stream;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.CharArraySet;
import org.apache.lucene.analysis.en.EnglishAnalyzer;
import org.apache.lucene.analysis.standard.StandardAnalyzer;
import org.junit.jupiter.api.Test;

/// Rule X15.
class TermFormatTest {
    @Test
    void smallChangesOfAnAnalyzerChangeItsIdentity() {
        StandardAnalyzer shorter = new StandardAnalyzer();
        shorter.setMaxTokenLength(200);
        Stream<Analyzer> all =
                Stream.of(
                        new StandardAnalyzer(),
                        shorter,
                        new EnglishAnalyzer(),
                        new EnglishAnalyzer(CharArraySet.EMPTY_SET),
                        new EnglishAnalyzer(
                                EnglishAnalyzer.ENGLISH_STOP_WORDS_SET,
                                new CharArraySet(List.of("ponies"), false)),
                        new FoldingAnalyzer());

        assertThat(all.map(one -> TermFormat.ofSample(one, ""))).doesNotHaveDuplicates();
    }

    @Test
    void eachKindOfTextHasTheIdentityOfItsOwnAnalyzer() {
        assertThat(TermFormat.of(Column.Search.WORDS))
                .isEqualTo(TermFormat.ofSample(new StandardAnalyzer(), ""));
        assertThat(TermFormat.of(Column.Search.ENGLISH))
                .isEqualTo(TermFormat.ofSample(new EnglishAnalyzer(), ""));
        assertThat(TermFormat.of(Column.Search.FOLDED)).isNotZero();
    }
}
