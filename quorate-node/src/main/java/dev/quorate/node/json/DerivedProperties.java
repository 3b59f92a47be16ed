package dev.quorate.node.json;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import dev.quorate.mapping.jackson2.BeanShapes;
import java.util.ArrayList;
import java.util.List;

/// Leaves out the getters that no reader uses. Otherwise a new helper method such as `isLarge()`
/// would look like a new field to the strict codec of an older program.
final class DerivedProperties extends BeanSerializerModifier {
    private static final long serialVersionUID = 1L;

    private final transient BeanShapes shapes;

    DerivedProperties(BeanShapes shapes) {
        this.shapes = shapes;
    }

    @Override
    public List<BeanPropertyWriter> changeProperties(
            SerializationConfig config, BeanDescription bean, List<BeanPropertyWriter> all) {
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
                    && reader.findProperty(property.getName()) == null) {
                kept.removeIf(writer -> writer.getName().equals(property.getName()));
            }
        }
        // Jackson refuses a bean without properties
        return kept.isEmpty() && !bean.isRecordType() ? all : kept;
    }
}
