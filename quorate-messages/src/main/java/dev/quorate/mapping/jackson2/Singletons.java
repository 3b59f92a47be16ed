package dev.quorate.mapping.jackson2;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBuilder;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.SettableBeanProperty;
import com.fasterxml.jackson.databind.deser.ValueInstantiator;
import com.fasterxml.jackson.databind.util.ClassUtil;
import dev.quorate.mapping.MappingRules;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;

/// Reads a Kotlin `object` as its one instance; see [MappingRules#singletonField].
@SuppressWarnings("serial") // its superclass is serializable only from Jackson 2.16 on
final class Singletons extends BeanDeserializerModifier {
    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription bean, BeanDeserializerBuilder builder) {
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
        builder.setValueInstantiator(
                new ValueInstantiator.Delegating(builder.getValueInstantiator()) {
                    @Override
                    public Object createUsingDefault(DeserializationContext context) {
                        return MappingRules.singletonIn(instance);
                    }
                });
        return builder;
    }
}
