package dev.quorate.node.json;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.ser.std.MapSerializer;
import com.fasterxml.jackson.databind.type.MapType;
import org.jspecify.annotations.Nullable;

/// Installs [MapWriter] and [CompositeKeys].
final class CollectionsModule extends SimpleModule {
    private static final long serialVersionUID = 1L;

    private final JsonFormats.Use use;

    CollectionsModule(JsonFormats.Use use) {
        super("quorate-collections");
        this.use = use;
    }

    @Override
    public void setupModule(SetupContext context) {
        ObjectMapper mapper = context.getOwner();
        context.addKeyDeserializers((type, config, _) ->
                CompositeKeys.isComposite(type, config)
                        ? CompositeKeys.reader(type, config)
                        : null);
        context.addKeySerializers(
                new Serializers.Base() {
                    @Override
                    public @Nullable JsonSerializer<?> findSerializer(
                            SerializationConfig config, JavaType type, BeanDescription bean) {
                        return CompositeKeys.isComposite(type, mapper.getDeserializationConfig())
                                ? CompositeKeys.writer(type)
                                : null;
                    }
                });
        context.addBeanSerializerModifier(new Writers(use == JsonFormats.Use.STATE));
    }

    private static final class Writers extends BeanSerializerModifier {
        private static final long serialVersionUID = 1L;

        private final boolean isState;

        Writers(boolean isState) {
            this.isState = isState;
        }

        @Override
        public JsonSerializer<?> modifyMapSerializer(
                SerializationConfig config,
                MapType type,
                BeanDescription bean,
                JsonSerializer<?> writer) {
            return writer instanceof MapSerializer plain ? new MapWriter(plain, isState) : writer;
        }
    }
}
