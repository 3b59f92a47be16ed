package dev.quorate.internal.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.quorate.internal.mapping.CompositeKeys;
import dev.quorate.internal.mapping.JsonMapping;
import dev.quorate.internal.mapping.MappedClass;
import dev.quorate.internal.mapping.MappingRules;
import dev.quorate.internal.mapping.MappingRules.KeyForm;
import dev.quorate.internal.types.Hash64;
import dev.quorate.service.Since;
import dev.quorate.types.Bytes;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.deser.AbstractDeserializer;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.impl.UnsupportedTypeDeserializer;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.UnknownSerializer;
import tools.jackson.databind.util.ClassUtil;

/// Visits every type that a declared type contains, and names those whose values would not be
/// decoded again. Parts with a reader of the application are not checked.
final class TypeCheck {
    private final ObjectMapper mapper;
    private final DeserializationConfig config;
    private final DeserializationContext readers;
    private final String name;
    private final Set<JavaType> seen = new HashSet<>();
    private final List<String> warnings = new ArrayList<>();
    private final List<String> losses = new ArrayList<>();
    private int version = 1;
    private boolean hasUntyped;
    private boolean namesClasses;
    private boolean hasBeans;
    private boolean hasMaps;
    private long writtenFields;
    private long retiredFields;

    private TypeCheck(ObjectMapper mapper, String name) {
        this.mapper = mapper;
        this.name = name;
        config = mapper.deserializationConfig();
        readers = mapper._deserializationContext();
    }

    /// Checks a type.
    ///
    /// @param name what has that type, for messages
    /// @throws IllegalArgumentException with the first type that cannot be decoded, and its path
    static TypeCheck of(ObjectMapper mapper, JavaType type, String name) {
        TypeCheck check = new TypeCheck(mapper, name);
        check.visit(type, type.getRawClass().getSimpleName());
        return check;
    }

    /// Types of which only some values are decoded to equal ones.
    List<String> warnings() {
        return warnings;
    }

    /// The first field that no value keeps; empty if there is none.
    String loss() {
        return losses.isEmpty() ? "" : losses.getFirst();
    }

    /// Whether values need a [ValueCheck]. Records without getters do not.
    boolean hasBeans() {
        return hasBeans;
    }

    /// Whether some part is read as `Object`, or by a reader of the application. Such a reader may
    /// use any property.
    boolean hasUntyped() {
        return hasUntyped;
    }

    /// Whether the JSON can name a class, which is then loaded.
    boolean namesClasses() {
        return namesClasses;
    }

    private void noteTypeId(Annotated annotated) {
        JsonTypeInfo tag = annotated.getAnnotation(JsonTypeInfo.class);
        namesClasses |=
                tag != null
                        && (tag.use() == JsonTypeInfo.Id.CLASS
                                || tag.use() == JsonTypeInfo.Id.MINIMAL_CLASS);
    }

    /// Whether all names in the JSON are those of properties, and none is data.
    boolean hasFixedNames() {
        return !hasMaps && !hasUntyped;
    }

    /// A hash of the names and types of all properties that are written.
    long writtenFields() {
        return writtenFields;
    }

    /// A hash of the former names of removed and renamed properties; 0 if there are none.
    long retiredFields() {
        return retiredFields;
    }

    /// The highest [Since] anywhere in the type.
    int version() {
        return version;
    }

    private void visit(JavaType type, String path) {
        Class<?> raw = type.getRawClass();
        if (raw == Object.class || raw == Number.class || raw == java.io.Serializable.class) {
            hasUntyped = true;
            warnings.add(
                    describe(
                            type,
                            path,
                            "its class is not saved, so a Long may return as an Integer and a"
                                    + " record as a Map; declare a sealed interface"));
            return;
        }
        if (raw.isPrimitive() || raw == Void.class || !seen.add(type)) {
            return;
        }
        MappingRules.requireJackson3(raw);
        version = Math.max(version, SinceVersions.ofClass(raw));
        namesClasses |= raw == Class.class || raw == JavaType.class;
        noteTypeId(readers.introspectClassAnnotations(type));
        try {
            if (raw.isEnum()) {
                for (Object constant : raw.getEnumConstants()) {
                    version = Math.max(version, SinceVersions.ofConstant((Enum<?>) constant));
                }
            } else if (!raw.isAnnotationPresent(JsonDeserialize.class)) {
                visitParts(type, path);
            } else {
                hasUntyped = true;
            }
        } catch (DatabindException failure) {
            throw refusal(type, path, failure.getOriginalMessage());
        }
    }

    private void visitParts(JavaType type, String path) {
        if (type.isContainerType() || type.isReferenceType()) {
            if (type.isMapLikeType()) {
                hasMaps = true;
                visitKey(type.getKeyType(), path + "[key]");
            }
            requireNaturalOrder(type, path);
            if (type.isReferenceType() && type.getContentType().isReferenceType()) {
                throw refusal(type, path, "both levels are written as null; use one Optional");
            }
            visit(type.getContentType(), type.isReferenceType() ? path : path + "[]");
        } else if (readers.findTypeDeserializer(type) != null) {
            visitSubtypes(type, path);
            if (type.isAbstract()) {
                return;
            }
        }
        ValueSerializer<?> writer = mapper._serializationContext().findValueSerializer(type);
        if (writer instanceof BeanSerializerBase bean && !type.isAbstract()) {
            hashFields(type, bean);
            visitProperties(type, path);
        }
        ValueDeserializer<?> reader = readers.findContextualValueDeserializer(type, null);
        hasUntyped |=
                !reader.getClass()
                        .getName()
                        .matches("(tools.jackson|dev.quorate.internal.json)\\..*");
        if (reader instanceof AbstractDeserializer) {
            throw refusal(type, path, "its subclasses are not known; make it sealed");
        }
        boolean hasNoCreator =
                reader instanceof BeanDeserializerBase bean
                        && !bean.getValueInstantiator().canInstantiate()
                        && !ClassUtil.isNonStaticInnerClass(type.getRawClass());
        if (hasNoCreator || reader instanceof UnsupportedTypeDeserializer) {
            throw refusal(
                    type,
                    path,
                    "it has no constructor for JSON; use a record, or add @JsonCreator");
        }
        if (writer instanceof UnknownSerializer && !type.isAbstract()) {
            throw refusal(
                    type, path, "it has no visible properties; use a record, or add @JsonProperty");
        }
    }

    private void hashFields(JavaType type, BeanSerializerBase writer) {
        writer.properties()
                .forEachRemaining(property -> {
                    Class<?> raw = property.getType().getRawClass();
                    // the application may rename its classes
                    String kind = raw.getClassLoader() == null ? raw.getName() : "";
                    writtenFields += hash(property.getName() + " " + kind);
                    JsonAlias former = property.getAnnotation(JsonAlias.class);
                    retiredFields += former == null ? 0 : hash(former.value());
                });
        var removed =
                readers.introspectClassAnnotations(type).getAnnotation(JsonIgnoreProperties.class);
        retiredFields += removed == null ? 0 : hash(removed.value());
    }

    private static long hash(String... names) {
        return Arrays.stream(names).map(Bytes::utf8).mapToLong(Hash64::of).sum();
    }

    private void requireNaturalOrder(JavaType type, String path) {
        boolean isSorted =
                type.isTypeOrSubTypeOf(SortedMap.class)
                        || type.isTypeOrSubTypeOf(SortedSet.class)
                        || type.isTypeOrSubTypeOf(PriorityQueue.class);
        JavaType element = type.isMapLikeType() ? type.getKeyType() : type.getContentType();
        // a subclass may bring its own comparator
        if (isSorted
                && type.getRawClass().getName().startsWith("java.")
                && element.isFinal()
                && !element.isTypeOrSubTypeOf(Comparable.class)) {
            throw refusal(
                    type, path, "a comparator is not saved; implement Comparable, or save a List");
        }
    }

    private void visitKey(JavaType key, String path) {
        namesClasses |= key.hasRawClass(Class.class);
        try {
            readers.findKeyDeserializer(key, null);
        } catch (DatabindException _) {
            throw refusal(
                    key,
                    path,
                    "it cannot be the key of a map; use a text, a number, an enum or a record");
        }
        if (key.isJavaLangObject()
                || key.isEnumType()
                || CompositeKeys.formOf(key, mapper) == KeyForm.JSON) {
            visit(key, path);
        }
    }

    private void visitSubtypes(JavaType type, String path) {
        AnnotatedClass base = readers.introspectClassAnnotations(type);
        Map<String, Class<?>> byName = new HashMap<>();
        List<NamedType> subtypes =
                new ArrayList<>(
                        config.getSubtypeResolver().collectAndResolveSubtypesByClass(config, base));
        subtypes.sort(Comparator.comparing(one -> one.getType().getName()));
        for (NamedType subtype : subtypes) {
            Class<?> raw = subtype.getType();
            if (!type.isTypeOrSuperTypeOf(raw)
                    || (Modifier.isAbstract(raw.getModifiers()) && !raw.isEnum())
                    || raw.isAnonymousClass()) {
                continue;
            }
            Class<?> other = subtype.hasName() ? byName.put(subtype.getName(), raw) : null;
            if (other != null && other != raw) {
                throw refusal(
                        type,
                        path,
                        "%s and %s have the same simple name; rename one"
                                .formatted(other.getName(), raw.getName()));
            }
            visit(
                    mapper.getTypeFactory()
                            .constructSpecializedType(
                                    type, raw, /* relaxedCompatibilityCheck= */ true),
                    path + "(" + raw.getSimpleName() + ")");
        }
    }

    private void visitProperties(JavaType type, String path) {
        hasBeans |=
                !type.isRecordType()
                        || Arrays.stream(type.getRawClass().getMethods())
                                .anyMatch(
                                        method -> method.getName().matches("(get(?!Class$)|is).+"));
        Set<String> known = new HashSet<>();
        BeanDescription bean = readers.introspectBeanDescription(type);
        for (BeanPropertyDefinition property : bean.findProperties()) {
            known.add(property.getInternalName());
            AnnotatedMember member = property.getPrimaryMember();
            if (member != null
                    && property.couldSerialize()
                    && (property.couldDeserialize() || isUnwrappedParameter(property, bean))) {
                version =
                        Math.max(
                                version,
                                SinceVersions.valueOf(
                                        property.getAccessor().getAnnotation(Since.class)));
                version =
                        Math.max(version, SinceVersions.valueOf(member.getAnnotation(Since.class)));
                noteTypeId(member);
                if (!member.hasAnnotation(JsonDeserialize.class)
                        && !member.hasAnnotation(JsonTypeInfo.class)) {
                    visit(property.getPrimaryType(), path + "." + property.getName());
                } else {
                    hasUntyped = true;
                }
            }
        }
        MappedClass mapped = new JsonMapping(mapper).describe(type.getRawClass());
        for (AnnotatedField field : bean.getClassInfo().fields()) {
            JsonProperty declared = field.getAnnotation(JsonProperty.class);
            if (!field.isTransient()
                    && !mapped.writes(field.getAnnotated())
                    && !mapped.ignores(field.getAnnotated())
                    && (type.isRecordType()
                            || (declared != null
                                    && declared.access() == JsonProperty.Access.WRITE_ONLY))) {
                losses.add(
                        describe(
                                field.getType(),
                                path + "." + field.getName(),
                                "the field is never written; remove WRITE_ONLY from it, or"
                                        + " @JsonIgnore from a getter of its name"));
            } else if (!known.contains(field.getName())
                    && !field.isTransient()
                    && !field.hasAnnotation(JsonIgnore.class)) {
                warnings.add(
                        describe(
                                field.getType(),
                                path + "." + field.getName(),
                                "the field is not saved; add @JsonProperty, or make it transient"));
            }
        }
    }

    /// Jackson describes such a parameter apart from its getter.
    private static boolean isUnwrappedParameter(
            BeanPropertyDefinition getter, BeanDescription bean) {
        return bean.findProperties().stream()
                .anyMatch(one ->
                        one.hasConstructorParameter()
                                && one.getConstructorParameter().hasAnnotation(JsonUnwrapped.class)
                                && one.getInternalName().equals(getter.getInternalName()));
    }

    private IllegalArgumentException refusal(JavaType type, String path, String why) {
        return new IllegalArgumentException(
                "cannot be stored as JSON: " + describe(type, path, why));
    }

    private String describe(JavaType type, String path, String why) {
        return "%s at %s in %s: %s".formatted(type.toCanonical(), path, name, why);
    }
}
