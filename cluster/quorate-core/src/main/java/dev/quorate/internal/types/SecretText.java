package dev.quorate.internal.types;

import java.util.List;
import java.util.regex.Pattern;

/// Finds the secrets in the text of a file. Apart from blank lines, a file has one of two forms:
///
/// - one line, which is a passphrase;
/// - generated secrets, one on each line, and comments, which are lines that begin with `#`.
///
/// Everything else is refused. Headings, banners and the comments of other languages are public, so
/// none of them may become a credential. Messages never contain the text, and continue the file's
/// name.
public final class SecretText {
    /// How the comments of other languages begin. A quoted word is not among them.
    private static final Pattern MARKER =
            Pattern.compile("(?!['\"]\\p{L})[^\\p{L}\\p{N}]|(?i:rem|dnl)\\s");

    private static final Pattern BANNER = Pattern.compile("[^\\p{L}\\p{N}]+");
    private static final Pattern ARMOUR = Pattern.compile("-{4,} ?(BEGIN|END) .*");
    private static final Pattern SPACE = Pattern.compile("[\\s\\h\\u200B]");
    private static final Pattern WORDS = Pattern.compile("(\\p{L}{2,}+\\P{L}++){3}");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("\\p{XDigit}{32,}|\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}");
    private static final Pattern BASE64 = Pattern.compile("[\\w+/-]{22,}={0,2}");
    private static final Pattern CAPITALIZED = Pattern.compile("[a-z]*+([A-Z][a-z]++[-_\\d]*+)++");
    private static final Pattern SEPARATOR = Pattern.compile("[-_+/]");

    /// Neighbours that are frequent in random text, and rare in words.
    private static final Pattern MIXED = Pattern.compile("(?=[a-z][A-Z]|[a-zA-Z]\\d|\\d[a-zA-Z])");

    /// An object in a block comment, or its first line after the marker of a comment. Parsers of
    /// PEM skip all text around objects, and would find these.
    private static final Pattern DISABLED_PEM =
            Pattern.compile(
                    "(?m)^\\h*(?s:/\\*.*?\\*/|<!--.*?-->|<#.*?#>|\\{#.*?#}|\\(\\*.*?\\*\\))\\h*$"
                            + "|^.*(#|//|;|%|(?i:rem)\\h|(?<!-)--\\h)\\h*-----BEGIN .*");

    private static final int MIXED_MIN = 4;

    /// A banner repeats at most this many different characters.
    private static final int BANNER_CHARACTERS_MAX = 4;

    /// Of 256 bits in Base64 without padding.
    private static final int UNPADDED_LENGTH = 43;

    private SecretText() {}

    /// The secrets of a file, with the white space around them.
    ///
    /// @return none if the text is blank
    /// @throws IllegalArgumentException if the text has neither form
    public static List<String> secrets(String text) {
        List<String> written = text.lines().filter(line -> !line.isBlank()).toList();
        // the first lines of an armoured key are equal in all keys of its type
        if (written.stream().anyMatch(line -> ARMOUR.matcher(line.strip()).matches())) {
            throw new IllegalArgumentException(
                    "is a PEM file, parts of which are public: replace it by one line with a"
                            + " secret");
        }
        if (written.isEmpty()
                || (written.size() == 1 && isPassphrase(written.getFirst().strip()))) {
            return written;
        }
        List<String> lines = withoutComments(text);
        for (int i = 0; i < lines.size(); i++) {
            if (!lines.get(i).isBlank() && !isWholeSecret(lines.get(i).strip())) {
                throw new IllegalArgumentException(
                        "has text in line %d that is neither a comment nor random Base64 or hexadecimal digits: begin a comment with #, and give a passphrase a file of one line that begins with a letter or digit"
                                .formatted(i + 1));
            }
        }
        List<String> secrets = lines.stream().filter(line -> !line.isBlank()).toList();
        if (secrets.isEmpty()) {
            throw new IllegalArgumentException(
                    "has only comments, which are lines that begin with #: add a line from `quorate"
                            + " secret`");
        }
        return secrets;
    }

    /// The only one of the [#secrets].
    ///
    /// @throws IllegalArgumentException also if there is none, or more than one
    public static String only(String text) {
        List<String> secrets = secrets(text);
        if (secrets.size() != 1) {
            throw new IllegalArgumentException(
                    "must have one line besides comments, but has " + secrets.size());
        }
        return secrets.getFirst();
    }

    /// The [#only] secret, for protocols in which white space around it would count.
    ///
    /// @throws IllegalArgumentException also if it has such white space
    public static String password(String text) {
        String line = only(text);
        if (SPACE.matcher(line.charAt(0) + line.substring(line.length() - 1)).find()) {
            throw new IllegalArgumentException(
                    "has white space before or after the password: remove it");
        }
        return line;
    }

    /// All lines, with empty ones in place of comments.
    public static List<String> withoutComments(String text) {
        return text.lines().map(line -> line.strip().startsWith("#") ? "" : line).toList();
    }

    /// The text of a PEM file in which parsers do not find the objects that are commented out.
    public static String activePem(String text) {
        return DISABLED_PEM.matcher(text).replaceAll("");
    }

    /// Whether a line looks like random bytes in hexadecimal digits or Base64, and not like words.
    public static boolean isGenerated(String line) {
        if (HEXADECIMAL.matcher(line).matches()) {
            return !isRepetitive(line);
        }
        return BASE64.matcher(line).matches()
                && !CAPITALIZED.matcher(line).matches()
                && !isRepetitive(line)
                && count(MIXED, line) >= Math.max(MIXED_MIN, count(SEPARATOR, line));
    }

    /// A random password may begin with punctuation, but then it has no words and is no banner.
    private static boolean isPassphrase(String line) {
        boolean hasWords =
                SPACE.matcher(line).find()
                        || (WORDS.matcher(line).find() && count(MIXED, line) == 0);
        return !line.startsWith("#")
                && !(hasWords && MARKER.matcher(line).lookingAt())
                && !(BANNER.matcher(line).matches() && isRepetitive(line));
    }

    /// Base64 may begin with `--` or `//`. A secret that was commented out so has another length.
    private static boolean isWholeSecret(String line) {
        boolean isWhole = line.length() == UNPADDED_LENGTH || line.length() % 4 == 0;
        return isGenerated(line) && (isWhole || !(line.startsWith("--") || line.startsWith("//")));
    }

    private static boolean isRepetitive(String line) {
        return line.chars().distinct().count() <= BANNER_CHARACTERS_MAX;
    }

    private static long count(Pattern pattern, String line) {
        return pattern.matcher(line).results().count();
    }
}
