package dev.quorate.internal.json;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/// Leaves out added properties that have their default, which an older program would take for data.
/// It skips empty ones itself, so those are left out only for digests.
final class UnusedProperties extends ValueSerializerModifier {
    private static final long serialVersionUID = 1L;

    private final transient AbsentValues absent;
    private final boolean omitsEmpty;

    /// Whether the bytes must equal those of an older program, so that empty additions are left
    /// out, too.
    private final boolean isExact;

    UnusedProperties(AbsentValues absent, boolean omitsEmpty, boolean isExact) {
        this.isExact = isExact;
        this.absent = absent;
        this.omitsEmpty = omitsEmpty;
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config,
            BeanDescription.Supplier bean,
            List<BeanPropertyWriter> all) {
        List<BeanPropertyWriter> changed = new ArrayList<>(all);
        changed.replaceAll(plain ->
                plain.getClass() == BeanPropertyWriter.class && (omitsEmpty || isAdded(plain))
                        ? new OmittingWriter(plain)
                        : plain);
        return changed;
    }

    private static boolean isAdded(BeanPropertyWriter property) {
        return AbsentValues.versionOf(property.getMember()) > 1;
    }

    private static boolean isEmpty(@Nullable Object value) {
        return switch (value) {
            case null -> true;
            case Boolean flag -> !flag;
            case Number number -> number.doubleValue() == 0;
            case String text -> text.isEmpty();
            case Collection<?> elements -> elements.isEmpty();
            case Map<?, ?> map -> map.isEmpty();
            case Optional<?> optional -> optional.isEmpty();
            case OptionalInt optional -> optional.isEmpty();
            case OptionalLong optional -> optional.isEmpty();
            case OptionalDouble optional -> optional.isEmpty();
            default -> value.getClass().isArray() && Array.getLength(value) == 0;
        };
    }

    private final class OmittingWriter extends BeanPropertyWriter {
        private static final long serialVersionUID = 1L;

        OmittingWriter(BeanPropertyWriter plain) {
            super(plain);
        }

        OmittingWriter(BeanPropertyWriter plain, PropertyName name) {
            super(plain, name);
        }

        @Override
        protected BeanPropertyWriter _new(PropertyName name) {
            return new OmittingWriter(this, name);
        }

        @Override
        public void serializeAsProperty(
                Object bean, JsonGenerator out, SerializationContext provider) throws Exception {
            boolean isOmitted =
                    (!isExact && isEmpty(get(bean)))
                            ? omitsEmpty
                            : isAdded(this) && absent.isUnused(bean, getMember());
            if (!isOmitted) {
                super.serializeAsProperty(bean, out, provider);
            }
        }
    }
}
