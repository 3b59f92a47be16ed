package dev.quorate.internal.json;

/// A request has a number with which a handler could not compute quickly.
public final class NumberTooLarge extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    NumberTooLarge() {
        super(
                "a number has more than %1$d digits, or a scale beyond %1$d: round it, or declare it as a String"
                        .formatted(InputScalars.DIGITS_MAX));
    }
}
