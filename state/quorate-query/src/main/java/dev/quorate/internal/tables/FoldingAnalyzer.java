package dev.quorate.internal.tables;

import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.text.Normalizer;
import java.util.Locale;
import java.util.regex.Pattern;
import org.apache.lucene.analysis.Analyzer;
import org.apache.lucene.analysis.LowerCaseFilter;
import org.apache.lucene.analysis.TokenFilter;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.ar.ArabicNormalizationFilter;
import org.apache.lucene.analysis.cjk.CJKBigramFilter;
import org.apache.lucene.analysis.core.DecimalDigitFilter;
import org.apache.lucene.analysis.fa.PersianNormalizationFilter;
import org.apache.lucene.analysis.miscellaneous.ASCIIFoldingFilter;
import org.apache.lucene.analysis.standard.StandardTokenizer;
import org.apache.lucene.analysis.tokenattributes.TypeAttribute;

/// The terms of a [dev.quorate.tables.Column#foldedText]. Scripts without spaces give each
/// character and each pair of neighbours, so a part of a text is found without a dictionary.
final class FoldingAnalyzer extends Analyzer {
    private static final String UNSPACED =
            "\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsHangul}\\p{IsThai}\\p{IsLao}"
                    + "\\p{IsKhmer}\\p{IsMyanmar}\\u30fc";

    private static final Pattern PUNCTUATION = Pattern.compile("\\p{Punct}");

    /// Trademarks and fractions, whose letters and digits would join the word before them.
    private static final Pattern SIGNS =
            Pattern.compile("[\\u2120\\u2122\\u00bc-\\u00be\\u2150-\\u215e]");

    /// Normalization takes quadratic time in the length of a run of marks.
    private static final Pattern MANY_MARKS =
            Pattern.compile("([\\p{M}\\uff9e\\uff9f]{30})[\\p{M}\\uff9e\\uff9f]+");

    /// Soft hyphens, joiners, variation selectors, and the line that stretches Arabic words.
    private static final Pattern INVISIBLE =
            Pattern.compile("[\\p{Cf}\\ufe00-\\ufe0f\\u0640&&[^\\u200b]]");

    /// In other scripts, marks are vowels or tell words apart.
    private static final Pattern ACCENTS =
            Pattern.compile(
                    "(?<=[\\p{IsLatin}\\p{IsGreek}\\p{IsCyrillic}\\p{IsArabic}\\p{IsHebrew}])\\p{Mn}+");

    /// Unicode's rules keep `john.doe`, `l'été` and `아이폰15` together.
    private static final Pattern BOUNDARY =
            Pattern.compile(
                    "[\\p{P}\\u02bc\\u200b]|(?<=[%s])(?=[\\p{L}\\p{N}&&[^%<s]])|(?<=[\\p{L}\\p{N}&&[^%<s]])(?=[%<s])"
                            .formatted(UNSPACED));

    private static final int ALL_SCRIPTS =
            CJKBigramFilter.HAN
                    | CJKBigramFilter.HIRAGANA
                    | CJKBigramFilter.KATAKANA
                    | CJKBigramFilter.HANGUL;

    @Override
    protected Reader initReader(String field, Reader text) {
        try {
            return new StringReader(fold(text.readAllAsString()));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static String fold(String typed) {
        if (typed.chars().allMatch(one -> one < 0x80)) {
            return PUNCTUATION.matcher(typed).replaceAll(" ");
        }
        String text = SIGNS.matcher(typed).replaceAll(" $0 ");
        String visible =
                MANY_MARKS.matcher(INVISIBLE.matcher(text).replaceAll("")).replaceAll("$1");
        // upper case unites more forms, such as both sigmas
        String letters =
                ACCENTS.matcher(Normalizer.normalize(visible, Normalizer.Form.NFKD))
                        .replaceAll("")
                        .toUpperCase(Locale.ROOT);
        return BOUNDARY.matcher(Normalizer.normalize(letters, Normalizer.Form.NFC)).replaceAll(" ");
    }

    @Override
    protected TokenStreamComponents createComponents(String field) {
        StandardTokenizer words = new StandardTokenizer();
        TokenStream folded =
                new LowerCaseFilter(
                        new ASCIIFoldingFilter(
                                new DecimalDigitFilter(
                                        new PersianNormalizationFilter(
                                                new ArabicNormalizationFilter(
                                                        new LowerCaseFilter(words))))));
        return new TokenStreamComponents(
                words,
                new CJKBigramFilter(
                        new SoutheastAsianRuns(folded), ALL_SCRIPTS, /* outputUnigrams= */ true));
    }

    /// Gives Thai and its relatives a type of token that the filter for bigrams divides.
    private static final class SoutheastAsianRuns extends TokenFilter {
        private final TypeAttribute type = addAttribute(TypeAttribute.class);

        SoutheastAsianRuns(TokenStream input) {
            super(input);
        }

        @Override
        public boolean incrementToken() throws IOException {
            boolean hasToken = input.incrementToken();
            if (hasToken
                    && type.type()
                            .equals(
                                    StandardTokenizer.TOKEN_TYPES[
                                            StandardTokenizer.SOUTHEAST_ASIAN])) {
                type.setType(StandardTokenizer.TOKEN_TYPES[StandardTokenizer.HANGUL]);
            }
            return hasToken;
        }
    }
}
