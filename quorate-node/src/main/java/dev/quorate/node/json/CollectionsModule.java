package dev.quorate.node.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.module.SimpleAbstractTypeResolver;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.impl.StringCollectionSerializer;
import com.fasterxml.jackson.databind.ser.std.CollectionSerializer;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Installs [MapWriter] and [SortingWriter].
final class CollectionsModule extends SimpleModule {
    private static final long serialVersionUID = 1L;

    private final JsonFormats.Use use;

    CollectionsModule(JsonFormats.Use use) {
        super("quorate-collections");
        this.use = use;
    }

    @Override
    public void setupModule(SetupContext context) {
        context.addBeanSerializerModifier(new Writers(use));
        if (use == JsonFormats.Use.ROW) {
            // a handler iterates in the stored order, whatever the hash codes are in its JVM
            context.addAbstractTypeResolver(
                    new SimpleAbstractTypeResolver().addMapping(Set.class, LinkedHashSet.class));
        }
    }

    private static final class Writers extends BeanSerializerModifier {
        private static final long serialVersionUID = 1L;

        private final JsonFormats.Use use;

        Writers(JsonFormats.Use use) {
            this.use = use;
        }

        @Override
        public JsonSerializer<?> modifyCollectionSerializer(
                SerializationConfig config,
                CollectionType type,
                BeanDescription bean,
                JsonSerializer<?> writer) {
            boolean isPlain =
                    writer instanceof CollectionSerializer
                            || writer instanceof StringCollectionSerializer;
            return isPlain && !type.isTypeOrSubTypeOf(List.class)
                    ? new SortingWriter(writer, SortingWriter.Scope.ALL)
                    : writer;
        }

        @Override
        public JsonSerializer<?> modifyMapSerializer(
                SerializationConfig config,
                MapType type,
                BeanDescription bean,
                JsonSerializer<?> writer) {
            if (!(writer instanceof MapSerializer plain)) {
                return writer;
            }
            return use == JsonFormats.Use.ROW
                    ? new SortingWriter(plain, SortingWriter.Scope.ALL)
                    : new MapWriter(plain, use == JsonFormats.Use.STATE);
        }
    }
}
