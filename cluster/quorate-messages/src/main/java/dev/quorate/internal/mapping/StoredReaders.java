package dev.quorate.internal.mapping;

import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DeserializerFactoryConfig;
import tools.jackson.databind.deser.BeanDeserializerFactory;
import tools.jackson.databind.deser.DeserializerFactory;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.type.MapType;

/// Creates readers as Jackson 2 does: a declared `Map` keeps its stored order, also if its keys are
/// constants, and only [Singletons] decides on the objects of Kotlin.
public class StoredReaders extends BeanDeserializerFactory {
    private static final long serialVersionUID = 1L;

    /// Creates the factory.
    public StoredReaders(DeserializerFactoryConfig config) {
        super(config);
    }

    @Override
    public final DeserializerFactory withConfig(DeserializerFactoryConfig config) {
        for (ValueDeserializerModifier one : config.deserializerModifiers()) {
            if (one.getClass()
                    .getName()
                    .equals("tools.jackson.module.kotlin.KotlinValueDeserializerModifier")) {
                return this;
            }
        }
        return copyWith(config);
    }

    /// This factory with what a module has added.
    protected DeserializerFactory copyWith(DeserializerFactoryConfig config) {
        return new StoredReaders(config);
    }

    @Override
    public ValueDeserializer<?> createMapDeserializer(
            DeserializationContext context, MapType type, BeanDescription.Supplier bean) {
        if (!type.hasRawClass(Map.class) || !type.getKeyType().isEnumType()) {
            return super.createMapDeserializer(context, type, bean);
        }
        MapType linked = (MapType) context.constructSpecializedType(type, LinkedHashMap.class);
        return super.createMapDeserializer(
                context, linked, context.lazyIntrospectBeanDescriptionForCreation(linked));
    }
}
