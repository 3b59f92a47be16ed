package dev.quorate.app.cli;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// Reads a node id as `3`, or as `n3`, which is how reports print it.
final class NodeIdConverter implements ITypeConverter<Long> {
    private static final Pattern ID = Pattern.compile("[nN]?([1-9][0-9]{0,17})");

    @Override
    public Long convert(String text) {
        Matcher id = ID.matcher(text.strip());
        if (!id.matches()) {
            throw new TypeConversionException("'" + text + "' is not a node id such as 3 or n3");
        }
        return Long.valueOf(id.group(1));
    }
}
