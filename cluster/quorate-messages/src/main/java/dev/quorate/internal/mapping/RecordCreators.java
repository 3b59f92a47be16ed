package dev.quorate.internal.mapping;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.introspect.AnnotatedConstructor;

/// Creates records through reflection. Jackson 3 adapts a method handle for each one, which takes a
/// fifth of the time of decoding it.
final class RecordCreators extends ValueDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config,
            BeanDescription.Supplier bean,
            BeanDeserializerBuilder builder) {
        // a subclass is that of a module, which must keep its way
        if (bean.getBeanClass().isRecord()
                && builder.getValueInstantiator() instanceof StdValueInstantiator usual
                && usual.getClass() == StdValueInstantiator.class
                && usual.getWithArgsCreator() instanceof AnnotatedConstructor creator
                && creator.getAnnotated().trySetAccessible()) {
            builder.setValueInstantiator(new Instantiator(usual, creator.getAnnotated()));
        }
        return builder;
    }

    private static final class Instantiator extends StdValueInstantiator {
        private final Constructor<?> constructor;

        Instantiator(StdValueInstantiator usual, Constructor<?> constructor) {
            super(usual);
            this.constructor = constructor;
        }

        @Override
        public Object createFromObjectWith(
                DeserializationContext context, @Nullable Object[] arguments) {
            try {
                return constructor.newInstance(arguments);
            } catch (ReflectiveOperationException | IllegalArgumentException failure) {
                if (failure instanceof InvocationTargetException
                        && failure.getCause() instanceof Error error) {
                    throw error;
                }
                return context.handleInstantiationProblem(
                        getValueClass(), arguments, rewrapCtorProblem(context, failure));
            }
        }
    }
}
