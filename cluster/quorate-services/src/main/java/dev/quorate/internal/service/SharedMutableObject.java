package dev.quorate.internal.service;

/// A state has one mutable object in two places, which would load as two objects. A
/// [dev.quorate.service.Codec] throws it last, after it has written all bytes.
///
/// A replica reports it and keeps the saved state, because a program that never changes the object
/// is correct.
public final class SharedMutableObject extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /// Names the class and the two properties, but no keys or values, because it is logged.
    public SharedMutableObject(Class<?> type, String first, String second) {
        super(
                "one %s is in %s and again in %s, and loads as two objects: save it once and rebuild other references in load(), make it immutable, or add @JsonIdentityInfo"
                        .formatted(type.getTypeName(), first, second));
    }
}
