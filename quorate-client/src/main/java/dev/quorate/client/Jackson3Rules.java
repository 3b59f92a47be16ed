package dev.quorate.client;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.Nulls;
import dev.quorate.mapping.MappingRules;
import dev.quorate.mapping.TypeGraph;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.time.Month;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.introspect.VisibilityChecker;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

/// Applies the [MappingRules] to Jackson 3, and removes its differences from version 2.
///
/// Both versions share most annotations. Those of `jackson-databind` exist twice, and nodes see
/// only the ones of version 2. So one of version 3 counts only where its class has both.
final class Jackson3Rules extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    private static final String VERSION_2 = "com/fasterxml/jackson/databind/annotation/";
    private static final String VERSION_3 = "tools/jackson/databind/annotation/";
    private static final List<String> TWINS =
            List.of(
                    "JsonNaming",
                    "JsonSerialize",
                    "JsonDeserialize",
                    "JsonPOJOBuilder",
                    "EnumNaming",
                    "JsonAppend",
                    "JsonTypeIdResolver",
                    "JsonTypeResolver",
                    "JsonValueInstantiator");

    /// The accessors that the versions name differently. Kotlin's module names the ones with a
    /// suffix.
    private static final Pattern ACCESSOR = Pattern.compile("(get|set|is)(\\p{Lu}\\p{Lu}[^-]*)");

    /// The mapper without the rule for fields; null in that mapper.
    private final @Nullable ObjectMapper plain;

    Jackson3Rules(@Nullable ObjectMapper plain) {
        this.plain = plain;
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = MappingRules.TYPE_PROPERTY)
    private interface Named {}

    /// Why nodes map a class in a way that this version cannot see; empty if they do not.
    static String whyDifferent(Class<?> type) {
        return !TypeGraph.mentions(type, VERSION_2)
                ? ""
                : TWINS.stream()
                        .filter(one ->
                                TypeGraph.mentions(type, VERSION_2 + one + ";")
                                        && !TypeGraph.mentions(type, VERSION_3 + one + ";"))
                        .map(one ->
                                "Jackson 3 does not see the @%s of Jackson 2 in %s"
                                        .formatted(one, type.getName()))
                        .findFirst()
                        .orElse("");
    }

    /// Version 2 treats a month as the enum that it is.
    static JacksonModule months() {
        return new SimpleModule("quorate-months")
                .addSerializer(Month.class, ToStringSerializer.instance)
                .addDeserializer(
                        Month.class,
                        new ValueDeserializer<>() {
                            @Override
                            public Month deserialize(
                                    JsonParser in, DeserializationContext context) {
                                return in.hasToken(JsonToken.VALUE_NUMBER_INT)
                                        ? Month.of(in.getIntValue() + 1)
                                        : Month.valueOf(in.getString());
                            }
                        });
    }

    /// Kotlin's module for version 3 refuses null in collections, even for an empty `Optional`.
    /// Nodes accept it.
    static JacksonModule nullElements() {
        return new SimpleModule("quorate-null-elements") {
            private static final long serialVersionUID = 1L;

            @Override
            public void setupModule(SetupContext context) {
                context.insertAnnotationIntrospector(
                        new NopAnnotationIntrospector() {
                            private static final long serialVersionUID = 1L;

                            @Override
                            public JsonSetter.Value findSetterInfo(
                                    MapperConfig<?> config, Annotated member) {
                                return member.hasAnnotation(JsonSetter.class)
                                        ? JsonSetter.Value.empty()
                                        : JsonSetter.Value.forContentNulls(Nulls.SET);
                            }
                        });
            }
        };
    }

    @Override
    protected <A extends Annotation> @Nullable A _findAnnotation(Annotated element, Class<A> kind) {
        A found = super._findAnnotation(element, kind);
        if (found == null || !kind.getName().startsWith("tools.jackson.")) {
            return found;
        }
        Class<?> owner =
                element instanceof AnnotatedMember member
                        ? member.getDeclaringClass()
                        : element.getRawType();
        return TypeGraph.mentions(owner, VERSION_2 + kind.getSimpleName() + ";") ? found : null;
    }

    @Override
    public @Nullable String findImplicitPropertyName(
            MapperConfig<?> config, AnnotatedMember member) {
        Matcher name = ACCESSOR.matcher(member.getName());
        if (member instanceof AnnotatedMethod method
                && name.matches()
                && method.getParameterCount() == (name.group(1).equals("set") ? 1 : 0)
                && (!name.group(1).equals("is")
                        || method.getRawType() == boolean.class
                        || method.getRawType() == Boolean.class)
                && !(method.getDeclaringClass().isRecord()
                        && TypeGraph.fieldsOf(method.getDeclaringClass()).stream()
                                .anyMatch(one -> one.getName().equals(method.getName())))) {
            return MappingRules.propertyName(name.group(2));
        }
        return super.findImplicitPropertyName(config, member);
    }

    /// [RenamedFields] must see the unknown fields of all classes.
    @Override
    public JsonIgnoreProperties.@Nullable Value findPropertyIgnoralByName(
            MapperConfig<?> config, Annotated type) {
        JsonIgnoreProperties.Value own = super.findPropertyIgnoralByName(config, type);
        return own == null ? null : own.withoutIgnoreUnknown();
    }

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(
            MapperConfig<?> config, Annotated type) {
        JsonTypeInfo.Value own = super.findPolymorphicTypeInfo(config, type);
        return own == null
                        && type instanceof AnnotatedClass
                        && MappingRules.isHierarchy(type.getRawType())
                ? JsonTypeInfo.Value.from(Named.class.getAnnotation(JsonTypeInfo.class))
                : own;
    }

    @Override
    public @Nullable List<NamedType> findSubtypes(MapperConfig<?> config, Annotated type) {
        if (type.hasAnnotation(JsonSubTypes.class)
                || !MappingRules.isHierarchy(type.getRawType())) {
            return super.findSubtypes(config, type);
        }
        return Stream.of(type.getRawType().getPermittedSubclasses())
                .map(one -> new NamedType(one, one.getSimpleName()))
                .toList();
    }

    @Override
    public VisibilityChecker findAutoDetectVisibility(
            MapperConfig<?> config, AnnotatedClass type, VisibilityChecker checker) {
        VisibilityChecker usual = super.findAutoDetectVisibility(config, type, checker);
        Class<?> raw = type.getRawType();
        if (plain == null || !MappingRules.mayHideFields(raw)) {
            return usual;
        }
        BeanDescription bean =
                plain._serializationContext().introspectBeanDescription(plain.constructType(raw));
        Set<String> read = new HashSet<>();
        Set<String> written = new HashSet<>();
        for (BeanPropertyDefinition property : bean.findProperties()) {
            (property.couldSerialize() ? written : read).add(property.getInternalName());
        }
        Class<?> builder = findPOJOBuilder(config, type);
        Set<String> names = MappingRules.fieldsWithoutGetter(raw, read, written, builder);
        return names.isEmpty()
                ? usual
                : new Widened(
                        usual,
                        names,
                        getter ->
                                config instanceof SerializationConfig
                                        && MappingRules.repeatsField(getter, names, builder));
    }

    private static final class Widened extends VisibilityChecker {
        private static final long serialVersionUID = 1L;

        private final VisibilityChecker usual;
        private final transient Set<String> names;
        private final transient Predicate<Method> isHidden;

        Widened(VisibilityChecker usual, Set<String> names, Predicate<Method> isHidden) {
            super(JsonAutoDetect.Visibility.DEFAULT);
            this.isHidden = isHidden;
            this.usual = usual;
            this.names = names;
        }

        @Override
        public boolean isFieldVisible(AnnotatedField field) {
            return names.contains(field.getName()) || usual.isFieldVisible(field);
        }

        @Override
        public boolean isGetterVisible(AnnotatedMethod method) {
            return usual.isGetterVisible(method) && !isHidden.test(method.getAnnotated());
        }

        @Override
        public boolean isIsGetterVisible(AnnotatedMethod method) {
            return usual.isIsGetterVisible(method);
        }

        @Override
        public boolean isSetterVisible(AnnotatedMethod method) {
            return usual.isSetterVisible(method);
        }

        @Override
        public boolean isCreatorVisible(AnnotatedMember creator) {
            return usual.isCreatorVisible(creator);
        }

        @Override
        public boolean isScalarConstructorVisible(AnnotatedMember creator) {
            return usual.isScalarConstructorVisible(creator);
        }
    }
}
