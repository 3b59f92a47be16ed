package dev.quorate.tables.search;

import dev.quorate.internal.tables.LuceneFields;
import dev.quorate.query.Formats;
import dev.quorate.types.Bytes;
import dev.quorate.types.BytesReader;
import dev.quorate.types.BytesWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.lucene.analysis.TokenStream;
import org.apache.lucene.analysis.cjk.CJKBigramFilter;
import org.apache.lucene.analysis.tokenattributes.CharTermAttribute;
import org.apache.lucene.analysis.tokenattributes.OffsetAttribute;
import org.apache.lucene.analysis.tokenattributes.PositionIncrementAttribute;
import org.apache.lucene.analysis.tokenattributes.TypeAttribute;

/// What a user has typed into a search box, as phrases that must all match. A word is a phrase of
/// one term. Only quotation marks have a meaning, so any text is valid.
///
/// @param hasPrefix whether the last phrase is a word that may be incomplete
record TypedText(List<List<Term>> phrases, boolean hasPrefix) {
    /// The rest of a text is ignored, which bounds the cost of a search and the size of its token.
    private static final int LENGTH_MAX = 2_000;

    private static final int PHRASES_MAX = 32;
    private static final int TERMS_MAX = 64;
    private static final Pattern QUOTE = Pattern.compile("[\"“”„«»＂「」]");

    /// @param position from the start of its phrase
    record Term(Bytes text, int position) {}

    /// @param isUnspaced whether it is a character, or a pair, of a script without spaces
    private record Token(String text, int position, int start, int end, boolean isUnspaced) {}

    /// @param field chooses the analyzer
    static TypedText parse(String field, String typed) {
        String[] parts = QUOTE.split(typed.substring(0, Math.min(typed.length(), LENGTH_MAX)), -1);
        List<List<Token>> found = new ArrayList<>();
        boolean endsWithWord = false;
        for (int i = 0; i < parts.length; i++) {
            // a last mark without its partner only separates words
            boolean isQuoted = i % 2 == 1 && i < parts.length - 1;
            List<Token> tokens = analyze(field, parts[i]);
            for (int at = 0; at < tokens.size(); at++) {
                if (at == 0 || !(isQuoted || continues(tokens.get(at - 1), tokens.get(at)))) {
                    found.add(new ArrayList<>());
                }
                found.getLast().add(tokens.get(at));
                endsWithWord = !isQuoted && !tokens.get(at).isUnspaced();
            }
        }
        return limited(found.stream().map(TypedText::termsOf).toList(), endsWithWord);
    }

    private static boolean continues(Token before, Token next) {
        return before.isUnspaced() && next.isUnspaced() && next.start() <= before.end();
    }

    /// A character that a pair covers is left out.
    private static List<Term> termsOf(List<Token> whole) {
        List<Token> phrase = whole.subList(0, Math.min(whole.size(), 2 * TERMS_MAX));
        return phrase.stream()
                .filter(one ->
                        !one.isUnspaced()
                                || phrase.stream()
                                        .noneMatch(other ->
                                                other.start() <= one.start()
                                                        && one.end() <= other.end()
                                                        && other.text().length()
                                                                > one.text().length()))
                .map(one ->
                        new Term(
                                Bytes.utf8(one.text()),
                                one.position() - phrase.getFirst().position()))
                .toList();
    }

    private static TypedText limited(List<List<Term>> all, boolean endsWithWord) {
        Set<List<Term>> kept = new LinkedHashSet<>();
        int left = TERMS_MAX;
        boolean hasPrefix = false;
        for (int i = 0; i < all.size() && left > 0 && kept.size() < PHRASES_MAX; i++) {
            List<Term> phrase = all.get(i).subList(0, Math.min(left, all.get(i).size()));
            if (kept.add(phrase)) {
                left -= phrase.size();
                hasPrefix = endsWithWord && i == all.size() - 1;
            }
        }
        return new TypedText(List.copyOf(kept), hasPrefix);
    }

    private static List<Token> analyze(String field, String text) {
        List<Token> found = new ArrayList<>();
        try (TokenStream tokens = LuceneFields.ANALYZER.tokenStream(field, text)) {
            CharTermAttribute term = tokens.addAttribute(CharTermAttribute.class);
            PositionIncrementAttribute step = tokens.addAttribute(PositionIncrementAttribute.class);
            OffsetAttribute offsets = tokens.addAttribute(OffsetAttribute.class);
            TypeAttribute type = tokens.addAttribute(TypeAttribute.class);
            tokens.reset();
            int position = 0;
            while (tokens.incrementToken()) {
                position += step.getPositionIncrement();
                found.add(
                        new Token(
                                term.toString(),
                                position,
                                offsets.startOffset(),
                                offsets.endOffset(),
                                List.of(CJKBigramFilter.SINGLE_TYPE, CJKBigramFilter.DOUBLE_TYPE)
                                        .contains(type.type())));
            }
            tokens.end();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return found;
    }

    /// Each different term once.
    List<Bytes> terms() {
        return phrases.stream().flatMap(List::stream).map(Term::text).distinct().toList();
    }

    BytesWriter writeTo(BytesWriter out) {
        return Formats.writeAll(
                        out,
                        phrases,
                        phrase ->
                                Formats.writeAll(
                                        out,
                                        phrase,
                                        term -> out.bytes(term.text()).i32(term.position())))
                .u8(hasPrefix ? 1 : 0);
    }

    static TypedText read(BytesReader in) {
        return new TypedText(
                Formats.readAll(in, _ -> Formats.readAll(in, _ -> new Term(in.bytes(), in.i32()))),
                in.below(2) == 1);
    }
}
