package dev.quorate.internal.mapping;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.util.ClassUtil;

/// Reads a Kotlin `object` as its one instance; see [MappingRules#singletonField].
final class Singletons extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config,
            BeanDescription.Supplier bean,
            BeanDeserializerBuilder builder) {
        Field instance = MappingRules.singletonField(bean.getBeanClass());
        if (instance == null || !builder.getValueInstantiator().canCreateUsingDefault()) {
            return builder;
        }
        ClassUtil.checkAndFixAccess(instance, true);
        List<SettableBeanProperty> properties = new ArrayList<>();
        builder.getProperties().forEachRemaining(properties::add);
        for (SettableBeanProperty property : properties) {
            if (!MappingRules.isReadIntoSingleton(property.getMember().getMember())) {
                builder.removeProperty(property.getFullName());
                builder.addIgnorable(property.getName());
            }
        }
        builder.setValueInstantiator(new Instantiator(builder.getValueInstantiator(), instance));
        return builder;
    }

    private static final class Instantiator extends ValueInstantiator.Base {
        private final Field instance;

        Instantiator(ValueInstantiator usual, Field instance) {
            super(usual.getValueClass());
            this.instance = instance;
        }

        @Override
        public boolean canCreateUsingDefault() {
            return true;
        }

        @Override
        public Object createUsingDefault(DeserializationContext context) {
            return MappingRules.singletonIn(instance);
        }
    }
}
