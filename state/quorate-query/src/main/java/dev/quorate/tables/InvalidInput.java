package dev.quorate.tables;

import dev.quorate.internal.types.Unicode;
import dev.quorate.query.RefusableInput;

/// A row, table or query is invalid. It is thrown before anything is sent, so nothing is written.
public final class InvalidInput extends IllegalArgumentException implements RefusableInput {
    /// The subject of a wrong size of a page.
    public static final String PAGE_SIZE = "size of a page";

    private static final long serialVersionUID = 1L;

    /// What is wrong.
    public enum Problem {
        /// No column has that name, or several do.
        UNKNOWN_COLUMN,
        /// A value or expression has another type than is needed.
        WRONG_TYPE,
        /// A vector, a row or coordinates have another length than is needed.
        WRONG_DIMENSION,
        /// A number is NaN or infinite.
        NOT_FINITE,
        /// A shape is empty, crosses itself, or is not on the globe.
        INVALID_SHAPE,
        /// A value is beyond a limit.
        OUT_OF_RANGE,
        /// A name or key is not allowed.
        INVALID_NAME,

        /// The token of a page is damaged, or of another query.
        INVALID_TOKEN
    }

    private final Problem problem;
    private final String subject;
    private final String detail;

    /// Creates the exception; its message is "subject: detail".
    public InvalidInput(Problem problem, String subject, String detail) {
        super(subject + ": " + detail);
        this.problem = problem;
        this.subject = subject;
        this.detail = detail;
    }

    /// The same problem, with the place where it was found.
    InvalidInput in(String place) {
        return new InvalidInput(problem, subject, detail + " (in " + place + ")");
    }

    /// What is wrong.
    public Problem problem() {
        return problem;
    }

    @Override
    public String reasonForClient() {
        return problem == Problem.INVALID_TOKEN || subject.equals(PAGE_SIZE)
                ? subject + ": " + detail
                : "";
    }

    /// The column or parameter.
    public String subject() {
        return subject;
    }

    /// Checks that a parameter is within its bounds, which are inclusive.
    public static void requireRange(String subject, double value, double least, double most) {
        if (!Double.isFinite(value)) {
            throw new InvalidInput(Problem.NOT_FINITE, subject, value + " is not a finite number");
        }
        if (value < least || value > most) {
            throw new InvalidInput(
                    Problem.OUT_OF_RANGE,
                    subject,
                    "%s is not between %s and %s"
                            .formatted(plain(value), plain(least), plain(most)));
        }
    }

    private static String plain(double value) {
        return value == Math.rint(value) && Math.abs(value) < 1e15
                ? Long.toString((long) value)
                : Double.toString(value);
    }

    /// Refuses a text that UTF-8 would turn into another one.
    public static void requireUnicode(String name, String text) {
        if (!Unicode.isValid(text)) {
            throw new InvalidInput(
                    Problem.WRONG_TYPE,
                    name,
                    "the text has half of a surrogate pair, which UTF-8 cannot store");
        }
    }
}
