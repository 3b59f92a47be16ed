package dev.quorate.internal.service;

/// A [strict][dev.quorate.service.Codec#strict] codec has found a field that this program lacks,
/// and would drop.
public final class UnknownField extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /// Creates the exception with a sentence that names the field.
    public UnknownField(String sentence) {
        super(sentence);
    }
}
