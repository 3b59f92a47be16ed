package dev.quorate.internal.json;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.module.SimpleAbstractTypeResolver;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.CollectionSerializer;
import tools.jackson.databind.ser.jdk.MapSerializer;
import tools.jackson.databind.ser.jdk.StringCollectionSerializer;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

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
        context.addSerializerModifier(new Writers(use));
        if (use == JsonFormats.Use.ROW) {
            // a handler iterates in the stored order, whatever the hash codes are in its JVM
            context.addAbstractTypeResolver(
                    new SimpleAbstractTypeResolver().addMapping(Set.class, LinkedHashSet.class));
        }
    }

    private static final class Writers extends ValueSerializerModifier {
        private static final long serialVersionUID = 1L;

        private final JsonFormats.Use use;

        Writers(JsonFormats.Use use) {
            this.use = use;
        }

        @Override
        public ValueSerializer<?> modifyCollectionSerializer(
                SerializationConfig config,
                CollectionType type,
                BeanDescription.Supplier bean,
                ValueSerializer<?> writer) {
            boolean isPlain =
                    writer instanceof CollectionSerializer
                            || writer instanceof StringCollectionSerializer;
            return isPlain && !type.isTypeOrSubTypeOf(List.class)
                    ? new SortingWriter(writer, SortingWriter.Scope.ALL)
                    : writer;
        }

        @Override
        public ValueSerializer<?> modifyMapSerializer(
                SerializationConfig config,
                MapType type,
                BeanDescription.Supplier bean,
                ValueSerializer<?> writer) {
            if (!(writer instanceof MapSerializer plain)) {
                return writer;
            }
            return use == JsonFormats.Use.ROW
                    ? new SortingWriter(plain, SortingWriter.Scope.ALL)
                    : new MapWriter(plain, use == JsonFormats.Use.STATE);
        }
    }
}
