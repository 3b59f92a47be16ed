package dev.quorate.typegen;

import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.NullSerializer;
import java.time.Instant;

/// A module that some library puts on the class path. It must not change the JSON of a client.
public final class UnrelatedModule extends SimpleModule {
    private static final long serialVersionUID = 1L;

    /// For the service loader.
    public UnrelatedModule() {
        setNamingStrategy(PropertyNamingStrategies.UPPER_CAMEL_CASE);
        addSerializer(Instant.class, NullSerializer.instance);
    }
}
