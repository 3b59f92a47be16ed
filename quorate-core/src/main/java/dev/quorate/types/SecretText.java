package dev.quorate.types;

import java.util.List;
import java.util.regex.Pattern;

/// Finds the secrets in the text of a file. Comments, banners and headers are public, so none of
/// them may become a credential. Messages never contain the text, and continue the file's name.
///
/// @hidden
public final class SecretText {
    private static final Pattern COMMENT =
            Pattern.compile(
                    "(?s)(#|//|;|--|::|/\\*|<!--|<[#?]|\\{#|\\(\\*|(?i:@?rem|dnl)\\s|[^\\p{L}\\p{N}\\s]+\\s|([=*~%!])\\2\\2).*|\\[.*]");
    private static final Pattern BLOCK_COMMENT =
            Pattern.compile(
                    "(?ms)^\\h*(/\\*.*?\\*/|<!--.*?-->|<#.*?#>|\\{#.*?#}|\\(\\*.*?\\*\\))\\h*$");
    private static final Pattern BANNER = Pattern.compile("[^\\p{L}\\p{N}]+");
    private static final Pattern ARMOUR = Pattern.compile("-{4,} ?(BEGIN|END) .*");
    private static final String DISABLED_ARMOUR =
            "(?m)^.*(#|//|;|%|(?i:rem)\\h|(?<!-)--\\h)\\h*-----BEGIN .*";
    private static final Pattern SPACE = Pattern.compile("[\\s\\h\\u200B]");
    private static final Pattern WORDS = Pattern.compile("(\\p{L}{2,}+\\P{L}++){3}");
    private static final Pattern HEXADECIMAL =
            Pattern.compile("\\p{XDigit}{32,}|\\p{XDigit}{8}(-\\p{XDigit}{4}){4}\\p{XDigit}{8}");
    private static final Pattern BASE64 = Pattern.compile("[\\w+/-]{22,}={0,2}");
    private static final Pattern CAPITALIZED = Pattern.compile("[a-z]*+([A-Z][a-z]++[-_\\d]*+)++");
    private static final Pattern SEPARATOR = Pattern.compile("[-_+/]");

    /// Neighbours that are frequent in random text, and rare in words.
    private static final Pattern MIXED = Pattern.compile("(?=[a-z][A-Z]|[a-zA-Z]\\d|\\d[a-zA-Z])");

    private static final int MIXED_MIN = 4;

    /// A banner repeats at most this many different characters.
    private static final int BANNER_CHARACTERS_MAX = 4;

    /// Of 256 bits in Base64 without padding.
    private static final int UNPADDED_LENGTH = 43;

    private SecretText() {}

    /// The secrets of a file, with the white space around them: its only line, which may be a
    /// passphrase, or else the generated secrets between its comments.
    ///
    /// @return none if the text is blank
    /// @throws IllegalArgumentException if a line may be a secret as well as decoration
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
            if (!lines.get(i).isBlank() && !isGenerated(lines.get(i).strip())) {
                throw new IllegalArgumentException(
                        "has text in line %d that may be a heading or a passphrase: begin a comment with #, and give a passphrase a file of one line"
                                .formatted(i + 1));
            }
        }
        List<String> secrets = lines.stream().filter(line -> !line.isBlank()).toList();
        if (secrets.isEmpty()) {
            throw new IllegalArgumentException(
                    "has only what looks like a comment or a banner: add a line from `quorate"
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

    /// All lines, with empty ones in place of comments and banners.
    public static List<String> withoutComments(String text) {
        return BLOCK_COMMENT
                .matcher(text)
                .replaceAll(block -> block.group().replaceAll("[^\\r\\n]", ""))
                .lines()
                .map(line -> isDecoration(line.strip()) ? "" : line)
                .toList();
    }

    /// The text of a PEM file in which parsers do not find the objects that are commented out.
    public static String activePem(String text) {
        return BLOCK_COMMENT.matcher(text).replaceAll("").replaceAll(DISABLED_ARMOUR, "");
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

    /// A password may begin with any character, so a comment also needs words.
    private static boolean isPassphrase(String line) {
        boolean hasWords =
                SPACE.matcher(line).find()
                        || (WORDS.matcher(line).find() && count(MIXED, line) == 0);
        return !isDecoration(line)
                || !(hasWords || (BANNER.matcher(line).matches() && isRepetitive(line)));
    }

    /// Base64 may begin with `--` or `//`. A secret that was commented out so has another length.
    private static boolean isDecoration(String line) {
        boolean isWhole = line.length() == UNPADDED_LENGTH || line.length() % 4 == 0;
        return BANNER.matcher(line).matches()
                || (COMMENT.matcher(line).matches() && !(isWhole && isGenerated(line)));
    }

    private static boolean isRepetitive(String line) {
        return line.chars().distinct().count() <= BANNER_CHARACTERS_MAX;
    }

    private static long count(Pattern pattern, String line) {
        return pattern.matcher(line).results().count();
    }
}
