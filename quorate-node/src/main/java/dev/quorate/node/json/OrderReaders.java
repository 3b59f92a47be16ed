package dev.quorate.node.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.cfg.DeserializerFactoryConfig;
import com.fasterxml.jackson.databind.deser.BeanDeserializerFactory;
import com.fasterxml.jackson.databind.deser.DeserializerFactory;
import com.fasterxml.jackson.databind.deser.std.CollectionDeserializer;
import com.fasterxml.jackson.databind.deser.std.MapDeserializer;
import com.fasterxml.jackson.databind.deser.std.StringCollectionDeserializer;
import com.fasterxml.jackson.databind.type.CollectionType;
import com.fasterxml.jackson.databind.type.MapType;
import java.util.List;

/// Installs [OrderReader]. A module could not: it sees only the class that Jackson has chosen for a
/// declared interface.
final class OrderReaders extends BeanDeserializerFactory {
    private static final long serialVersionUID = 1L;

    private final boolean isState;

    OrderReaders(DeserializerFactoryConfig config, boolean isState) {
        super(config);
        this.isState = isState;
    }

    @Override
    public DeserializerFactory withConfig(DeserializerFactoryConfig config) {
        return new OrderReaders(config, isState);
    }

    @Override
    public JsonDeserializer<?> createMapDeserializer(
            DeserializationContext context, MapType type, BeanDescription bean)
            throws JsonMappingException {
        JsonDeserializer<?> reader = super.createMapDeserializer(context, type, bean);
        return isState && reader instanceof MapDeserializer
                ? new OrderReader(reader, type.getRawClass())
                : reader;
    }

    @Override
    public JsonDeserializer<?> createCollectionDeserializer(
            DeserializationContext context, CollectionType type, BeanDescription bean)
            throws JsonMappingException {
        JsonDeserializer<?> reader = super.createCollectionDeserializer(context, type, bean);
        boolean isPlain =
                reader instanceof CollectionDeserializer
                        || reader instanceof StringCollectionDeserializer;
        return isPlain && !type.isTypeOrSubTypeOf(List.class)
                ? new OrderReader(reader, type.getRawClass())
                : reader;
    }
}
