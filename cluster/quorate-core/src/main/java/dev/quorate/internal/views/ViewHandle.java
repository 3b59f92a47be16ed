package dev.quorate.internal.views;

/// A view of a machine that stands for another object, which queries get in its place.
public interface ViewHandle extends AutoCloseable {
    /// That object.
    Object content();

    @Override
    void close();
}
