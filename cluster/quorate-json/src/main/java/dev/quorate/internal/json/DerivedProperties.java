package dev.quorate.internal.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.quorate.internal.mapping.BeanShapes;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;

/// Leaves out the getters that no reader uses. Otherwise a new helper method such as `isLarge()`
/// would look like a new field to the strict codec of an older program.
final class DerivedProperties extends ValueSerializerModifier {
    private static final long serialVersionUID = 1L;

    private final transient BeanShapes shapes;

    DerivedProperties(BeanShapes shapes) {
        this.shapes = shapes;
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config,
            BeanDescription.Supplier described,
            List<BeanPropertyWriter> all) {
        BeanDescription bean = described.get();
        var reader = shapes.reader(bean.getType());
        // the id of a type or object may be a getter, and in an array the positions count
        if (reader == null
                || bean.findAnySetterAccessor() != null
                || bean.getObjectIdInfo() != null
                || bean.getClassAnnotations().has(JsonTypeInfo.class)
                || bean.getClassAnnotations().has(JsonFormat.class)) {
            return all;
        }
        List<BeanPropertyWriter> kept = new ArrayList<>(all);
        for (BeanPropertyDefinition property : bean.findProperties()) {
            if (!property.isExplicitlyIncluded()
                    && !property.couldDeserialize()
                    && reader.findProperty(property.getFullName()) == null) {
                kept.removeIf(writer -> writer.getName().equals(property.getName()));
            }
        }
        // Jackson refuses a bean without properties
        return kept.isEmpty() && !bean.isRecordType() ? all : kept;
    }
}
