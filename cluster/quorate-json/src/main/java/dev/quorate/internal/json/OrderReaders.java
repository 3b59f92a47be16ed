package dev.quorate.internal.json;

import dev.quorate.internal.mapping.StoredReaders;
import java.util.List;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DeserializerFactoryConfig;
import tools.jackson.databind.deser.DeserializerFactory;
import tools.jackson.databind.deser.jdk.CollectionDeserializer;
import tools.jackson.databind.deser.jdk.MapDeserializer;
import tools.jackson.databind.deser.jdk.StringCollectionDeserializer;
import tools.jackson.databind.type.CollectionType;
import tools.jackson.databind.type.MapType;

/// Installs [OrderReader]. A module could not: it sees only the class that Jackson has chosen for a
/// declared interface.
final class OrderReaders extends StoredReaders {
    private static final long serialVersionUID = 1L;

    private final boolean isState;

    OrderReaders(DeserializerFactoryConfig config, boolean isState) {
        super(config);
        this.isState = isState;
    }

    @Override
    protected DeserializerFactory copyWith(DeserializerFactoryConfig config) {
        return new OrderReaders(config, isState);
    }

    @Override
    public ValueDeserializer<?> createMapDeserializer(
            DeserializationContext context, MapType type, BeanDescription.Supplier bean) {
        ValueDeserializer<?> reader = super.createMapDeserializer(context, type, bean);
        return isState && reader instanceof MapDeserializer
                ? new OrderReader(reader, type.getRawClass())
                : reader;
    }

    @Override
    public ValueDeserializer<?> createCollectionDeserializer(
            DeserializationContext context, CollectionType type, BeanDescription.Supplier bean) {
        ValueDeserializer<?> reader = super.createCollectionDeserializer(context, type, bean);
        boolean isPlain =
                reader instanceof CollectionDeserializer
                        || reader instanceof StringCollectionDeserializer;
        return isPlain && !type.isTypeOrSubTypeOf(List.class)
                ? new OrderReader(reader, type.getRawClass())
                : reader;
    }
}
