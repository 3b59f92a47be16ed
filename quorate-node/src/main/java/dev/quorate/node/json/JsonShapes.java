package dev.quorate.node.json;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.jsontype.NamedType;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import dev.quorate.mapping.KotlinType;
import dev.quorate.mapping.MappingRules;
import dev.quorate.mapping.MappingRules.KeyForm;
import dev.quorate.mapping.jackson2.BeanShapes;
import dev.quorate.mapping.jackson2.CompositeKeys;
import dev.quorate.mapping.jackson2.FieldsWithoutGetter;
import dev.quorate.service.Codec;
import dev.quorate.types.Bytes;
import dev.quorate.types.Hash64;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Derives the [Shape] of a type from the way in which Jackson writes it.
public final class JsonShapes {
    /// Limits of one type; of what lies beyond, the shape has only a hash.
    private static final int DEPTH_MAX = 12;

    private static final int PARTS_MAX = 5_000;
    private static final int TEXT_LENGTH_MAX = 60;
    private static final String OWN_FORMAT = "a format of the application";

    private final ObjectMapper mapper;
    private final SerializationConfig config;
    private final ClassFormats formats;
    private final ClassProbe probe;
    private final Map<JavaType, CodeFacts> code;
    private final Map<JavaType, FormatText> described = new HashMap<>();
    private final Map<Class<?>, List<Class<?>>> subclasses = new HashMap<>();
    private final Map<Map.Entry<JavaType, Set<Comparison>>, String> hashes = new HashMap<>();

    /// The enclosing types, the outermost first. For a hash, it keeps all that were visited.
    private final List<JavaType> path = new ArrayList<>();

    private final boolean isForHash;
    private int visited;

    /// Whether the present field stores the positions of constants or fields.
    private boolean isPositional;

    /// How the sets and maps that enclose the present part compare it.
    private Set<Comparison> comparisons = Set.of();

    /// The comparisons for types that contain a set or map of themselves, which the shape does not
    /// repeat.
    private final Map<JavaType, Set<Comparison>> recursive = new HashMap<>();

    private enum Comparison {
        EQUALS,
        COMPARE_TO
    }

    private JsonShapes(
            ObjectMapper mapper,
            ClassProbe probe,
            Map<JavaType, CodeFacts> code,
            boolean isForHash) {
        this.mapper = mapper;
        this.probe = probe;
        this.code = code;
        this.isForHash = isForHash;
        config = mapper.getSerializationConfig();
        formats = new ClassFormats(mapper);
    }

    /// The shape of a codec's values.
    public static Shape of(Codec<?> codec) {
        if (!(codec instanceof JsonCodec<?> json)) {
            return Shape.of(Shape.UNKNOWN);
        }
        ObjectMapper mapper =
                (ObjectMapper) json.reader().getAttributes().getAttribute(CompositeKeys.MAPPER);
        return new JsonShapes(
                        mapper, new ClassProbe(mapper), new HashMap<>(), /* isForHash= */ false)
                .visitRoot(json.reader().getValueType(), Set.of());
    }

    /// Starts again whenever a type turns out to be compared by a set or map within itself.
    private Shape visitRoot(JavaType type, Set<Comparison> enclosing) {
        while (true) {
            Map<JavaType, Set<Comparison>> known = Map.copyOf(recursive);
            path.clear();
            visited = 0;
            Shape shape = visit(type, enclosing);
            if (known.equals(recursive)) {
                return shape;
            }
        }
    }

    /// One encoded value, as facts.
    public static Shape ofValue(Bytes json) {
        try {
            return facts(new ObjectMapper().readTree(json.toByteArray()));
        } catch (IOException _) {
            return Shape.of(Shape.UNKNOWN).as(Shape.Role.FACT);
        }
    }

    private static Shape facts(JsonNode value) {
        Map<String, Shape> parts = new TreeMap<>();
        value.properties().forEach(field -> parts.put(field.getKey(), facts(field.getValue())));
        return Shape.of(value.isObject() ? "an object" : shortened(value.toString()), parts)
                .as(Shape.Role.FACT);
    }

    static String shortened(String text) {
        return text.length() > TEXT_LENGTH_MAX
                ? "a value with the hash " + Long.toHexString(Hash64.of(Bytes.utf8(text)))
                : text;
    }

    private Shape visit(JavaType type, Set<Comparison> next) {
        Set<Comparison> outer = comparisons;
        comparisons = union(next, recursive.getOrDefault(type, Set.of()));
        Shape shape = examine(type);
        comparisons = outer;
        return shape;
    }

    private Shape visit(JavaType type) {
        return visit(type, comparisons);
    }

    private static Set<Comparison> union(Set<Comparison> some, Set<Comparison> others) {
        return Stream.concat(some.stream(), others.stream()).collect(Collectors.toSet());
    }

    /// How the elements or keys of a container are compared.
    private Set<Comparison> comparisonsIn(Class<?> container) {
        if (SortedSet.class.isAssignableFrom(container)
                || SortedMap.class.isAssignableFrom(container)) {
            return union(comparisons, Set.of(Comparison.COMPARE_TO));
        }
        return Set.class.isAssignableFrom(container) || Map.class.isAssignableFrom(container)
                ? union(comparisons, Set.of(Comparison.EQUALS))
                : comparisons;
    }

    /// Null unless the application's code can decide how values of a class are read or compared.
    private @Nullable CodeFacts codeOf(JavaType type) {
        Class<?> raw = type.getRawClass();
        return CodeHash.isLibrary(raw)
                        || type.isAbstract()
                        || type.isEnumType()
                        || type.isContainerType()
                        || MappingRules.singletonField(raw) != null
                ? null
                : code.computeIfAbsent(type, _ -> new CodeFacts(mapper, type));
    }

    /// Adds how a class in a set or in the key of a map is compared.
    private Shape withComparisons(Shape shape, JavaType type) {
        CodeFacts own = comparisons.isEmpty() ? null : codeOf(type);
        Shape all = shape;
        // a value class cannot have an equals of its own
        if (own != null
                && comparisons.contains(Comparison.EQUALS)
                && !KotlinType.isValueClass(type.getRawClass())) {
            all = withFurther(all, ShapeFacts.EQUALITY, own.equality());
        }
        return own != null && comparisons.contains(Comparison.COMPARE_TO)
                ? withFurther(all, ShapeFacts.ORDER, own.order())
                : all;
    }

    /// A class with `@JsonValue` shares its shape with that value, which may have the fact, too.
    private static Shape withFurther(Shape shape, String fact, String value) {
        String inner = ShapeFacts.in(shape, fact);
        return ShapeFacts.with(shape, fact, inner == null ? value : value + " around " + inner);
    }

    private Shape examine(JavaType type) {
        int earlier = path.indexOf(type);
        if (earlier >= 0) {
            if (!comparisons.isEmpty()) {
                recursive.put(type, comparisons);
            }
            return ShapeFacts.with(
                    Shape.of("the type that encloses it at distance " + (path.size() - earlier)),
                    ShapeFacts.FORMAT,
                    "");
        }
        if (!isForHash && (path.size() == DEPTH_MAX || ++visited > PARTS_MAX)) {
            return ShapeFacts.with(
                    Shape.of(Shape.UNKNOWN),
                    ShapeFacts.HASH,
                    hashes.computeIfAbsent(
                            Map.entry(type, comparisons),
                            _ ->
                                    ShapeFacts.hashOf(
                                            new JsonShapes(
                                                            mapper,
                                                            probe,
                                                            code,
                                                            /* isForHash= */ true)
                                                    .visitRoot(type, comparisons))));
        }
        path.add(type);
        try {
            return withFormat(
                            withComparisons(
                                    withUnlisted(withWrapped(describe(type), type), type), type),
                            described.computeIfAbsent(type, formats::of))
                    .since(SinceVersions.ofClass(type.getRawClass()));
        } finally {
            if (!isForHash) {
                path.removeLast();
            }
        }
    }

    /// Adds the subclasses that the JSON names by their class names.
    private Shape withUnlisted(Shape shape, JavaType type) {
        JsonTypeInfo tag = type.getRawClass().getDeclaredAnnotation(JsonTypeInfo.class);
        if (tag == null
                || type.getRawClass().isSealed()
                || (tag.use() != JsonTypeInfo.Id.CLASS
                        && tag.use() != JsonTypeInfo.Id.MINIMAL_CLASS)) {
            return shape;
        }
        Map<String, Shape> parts = new TreeMap<>();
        for (Class<?> one : subclasses.computeIfAbsent(type.getRawClass(), Subclasses::of)) {
            if (!shape.parts().containsKey(one.getSimpleName())) {
                parts.put(
                        "(" + one.getName() + ")",
                        visit(mapper.constructType(one)).as(Shape.Role.ALTERNATIVE));
            }
        }
        return withMore(shape, parts);
    }

    /// Kotlin's module writes a value class as the value that it wraps.
    private Shape withWrapped(Shape shape, JavaType type) {
        if (!KotlinType.isValueClass(type.getRawClass())) {
            return shape;
        }
        Map<String, Shape> wrapped = new TreeMap<>();
        config.introspectClassAnnotations(type)
                .getClassInfo()
                .fields()
                .forEach(field -> wrapped.put("[wrapped]", visit(field.getType())));
        if (KotlinType.wrapsNull(type.getRawClass())) {
            wrapped.put(ShapeFacts.READS + "null in its value class", ShapeFacts.of(""));
        }
        return withFormat(withMore(shape, wrapped), KotlinType.specialNumberIn(type.getRawClass()));
    }

    /// Adds a format to the one that a shape has, and the classes that it names to the parts.
    private Shape withFormat(Shape shape, FormatText format) {
        Shape all = shape;
        for (Map.Entry<String, Class<?>> named : format.valueClasses.entrySet()) {
            JavaType type = mapper.constructType(named.getValue());
            all =
                    type.isContainerType()
                            ? withFormat(all, named.getValue().getSimpleName())
                            : withMore(all, Map.of("[" + named.getKey() + "]", visit(type)));
        }
        return withFormat(all, format.toString());
    }

    private static Shape withFormat(Shape shape, String format) {
        return ShapeFacts.with(
                shape,
                ShapeFacts.FORMAT,
                (format
                                + " "
                                + Objects.requireNonNullElse(
                                        ShapeFacts.in(shape, ShapeFacts.FORMAT), ""))
                        .strip());
    }

    private static Shape withMore(Shape shape, Map<String, Shape> further) {
        SortedMap<String, Shape> more = new TreeMap<>(ShapeFacts.moreOf(shape));
        SortedMap<String, Shape> parts = new TreeMap<>(shape.parts());
        further.forEach((name, part) -> (ShapeFacts.isFact(name) ? parts : more).put(name, part));
        ShapeFacts.putMore(parts, more);
        return shape.with(parts);
    }

    private Shape describe(JavaType type) {
        Class<?> raw = type.getRawClass();
        if (type.isReferenceType() && raw == Optional.class) {
            return Shape.of("an Optional", Map.of("[]", visit(type.getContentType())));
        }
        if (type.isMapLikeType()) {
            return Shape.of(
                    "a map",
                    Map.of(
                            "[key]",
                            key(type.getKeyType(), comparisonsIn(raw)),
                            "[]",
                            visit(type.getContentType())));
        }
        if (type.isContainerType() && raw != byte[].class && raw != char[].class) {
            return Shape.of(
                    type.isTypeOrSubTypeOf(Set.class) ? "a set" : "a list",
                    Map.of("[]", visit(type.getContentType(), comparisonsIn(raw))));
        }
        if (raw.isPrimitive() || raw.isArray() || raw.getName().startsWith("java.")) {
            return withMore(
                    Shape.of(raw.getSimpleName()),
                    contents(type.getBindings().getTypeParameters()));
        }
        BeanDescription bean = config.introspect(type);
        if (raw.isEnum()) {
            return Shape.of("an enum", constants(raw));
        }
        if (type.isAbstract()) {
            JsonTypeInfo tag = bean.getClassAnnotations().get(JsonTypeInfo.class);
            String property = tag == null ? MappingRules.TYPE_PROPERTY : tag.property();
            return Shape.of(
                    "one of several classes, named in \"" + property + "\"",
                    alternatives(type, bean));
        }
        AnnotatedMember delegate = bean.findJsonValueAccessor();
        if (delegate != null) {
            return visit(delegate.getType());
        }
        Shape own = new BeanShapes(mapper).writer(type) == null ? ownFormat(bean) : fields(bean);
        if (type.isFinal() || formats.idsOf(type) == null) {
            return own;
        }
        Map<String, Shape> subclasses = new TreeMap<>();
        alternatives(type, bean)
                .forEach((name, part) ->
                        subclasses.put(ShapeFacts.isFact(name) ? name : "(" + name + ")", part));
        return withMore(own, subclasses);
    }

    /// A serializer of the application may pass its fields on to Jackson.
    private Shape ownFormat(BeanDescription bean) {
        List<JavaType> fields = new ArrayList<>();
        if (bean.getClassAnnotations().has(JsonSerialize.class) || bean.getType().isRecordType()) {
            bean.getClassInfo().fields().forEach(field -> fields.add(field.getType()));
        }
        return withMore(
                Shape.of(OWN_FORMAT),
                contents(
                        fields.isEmpty()
                                ? bean.getType().getBindings().getTypeParameters()
                                : fields));
    }

    private Map<String, Shape> contents(List<JavaType> types) {
        Map<String, Shape> parts = new TreeMap<>();
        for (JavaType type : types) {
            parts.put("[" + (parts.size() + 1) + "]", visit(type));
        }
        return parts;
    }

    private Shape key(JavaType type, Set<Comparison> compared) {
        Shape shape = withFormat(visit(type, compared), formats.keyReaderOf(type));
        KeyForm form = CompositeKeys.formOf(type, mapper.getDeserializationConfig());
        CodeFacts own = form == KeyForm.JSON ? null : codeOf(type);
        if (own != null && !KotlinType.isValueClass(type.getRawClass())) {
            shape = withMore(shape, own.ofKey());
        }
        return form == KeyForm.TEXT_OR_JSON
                ? ShapeFacts.with(shape, ShapeFacts.READS + "keys from the text of toString", "")
                : shape;
    }

    @SuppressWarnings("EnumOrdinal") // Jackson stores it
    private Map<String, Shape> constants(Class<?> type) {
        Map<String, Shape> parts = new TreeMap<>();
        for (Object each : type.getEnumConstants()) {
            Enum<?> constant = (Enum<?>) each;
            JsonNode stored = mapper.valueToTree(constant);
            String name = stored.isValueNode() ? stored.asText() : constant.name();
            FormatText format = new FormatText();
            Stream.of(fieldOf(constant).getAnnotations())
                    .forEach(one -> format.add(one, /* isOnClass= */ false));
            format.add(formats.misreadingOf(constant, stored));
            format.add(isPositional ? "at position " + constant.ordinal() : "");
            Shape part =
                    new Shape(
                            // a number may be the position, which another constant can take
                            stored.isTextual() ? "a constant" : constant.name(),
                            Shape.Role.ALTERNATIVE,
                            Shape.Status.USED,
                            SinceVersions.ofConstant(constant),
                            List.of(),
                            new TreeMap<>());
            parts.put(
                    name,
                    withAliases(
                            withFormat(part, format),
                            fieldOf(constant).getAnnotation(JsonAlias.class)));
            parts.put(ShapeFacts.NAME + constant.name(), ShapeFacts.of(name).since(part.since()));
        }
        return parts;
    }

    private static Shape withAliases(Shape shape, @Nullable JsonAlias former) {
        List<String> aliases = former == null ? List.of() : List.of(former.value());
        SortedMap<String, Shape> parts = new TreeMap<>(shape.parts());
        aliases.forEach(alias ->
                parts.put(
                        ShapeFacts.READS + "the former name \"" + alias + "\"", ShapeFacts.of("")));
        return new Shape(shape.kind(), shape.role(), shape.status(), shape.since(), aliases, parts);
    }

    private static Field fieldOf(Enum<?> constant) {
        try {
            return constant.getDeclaringClass().getField(constant.name());
        } catch (NoSuchFieldException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private Map<String, Shape> alternatives(JavaType type, BeanDescription bean) {
        Map<String, Shape> parts = new TreeMap<>();
        TypeSerializer ids = formats.idsOf(type);
        Collection<NamedType> subtypes =
                config.getSubtypeResolver()
                        .collectAndResolveSubtypesByClass(config, bean.getClassInfo());
        for (NamedType subtype :
                subtypes.stream().sorted(Comparator.comparing(JsonShapes::nameOf)).toList()) {
            Class<?> raw = subtype.getType();
            if (type.isTypeOrSuperTypeOf(raw)
                    && !type.hasRawClass(raw)
                    && (raw.isEnum() || !Modifier.isAbstract(raw.getModifiers()))) {
                Shape part =
                        visit(
                                mapper.getTypeFactory()
                                        .constructSpecializedType(
                                                type, raw, /* relaxedCompatibilityCheck= */ true));
                parts.put(
                        nameOf(subtype),
                        withFormat(part, idOf(ids, raw, subtypes.size()))
                                .as(Shape.Role.ALTERNATIVE));
                parts.put(
                        ShapeFacts.NAME + "class " + raw.getSimpleName(),
                        ShapeFacts.of(nameOf(subtype)).since(part.since()));
            }
        }
        return parts;
    }

    private static String nameOf(NamedType subtype) {
        return subtype.hasName() ? subtype.getName() : subtype.getType().getSimpleName();
    }

    /// Without ids, Jackson deduces the class from the fields, which a further class can disturb.
    private static String idOf(@Nullable TypeSerializer ids, Class<?> subtype, int count) {
        if (ids == null || ids.getTypeIdResolver() == null) {
            return ids == null ? "" : "deduced among " + count + " classes";
        }
        try {
            return "the id \"" + ids.getTypeIdResolver().idFromValueAndType(null, subtype) + "\"";
        } catch (RuntimeException _) {
            return ""; // the application's resolver needs a value, and the format has its code
        }
    }

    private Shape fields(BeanDescription bean) {
        SortedMap<String, Shape> parts = new TreeMap<>();
        Map<String, Shape> more = new TreeMap<>();
        JsonFormat format = bean.getClassAnnotations().get(JsonFormat.class);
        boolean isArray = format != null && format.shape() == JsonFormat.Shape.ARRAY;
        boolean inArray = isPositional;
        Set<String> withoutGetter = FieldsWithoutGetter.of(mapper, bean.getBeanClass());
        BeanDeserializerBase reader = new BeanShapes(mapper).reader(bean.getType());
        int position = 0;
        for (BeanPropertyDefinition property : bean.findProperties()) {
            AnnotatedMember accessor = property.getAccessor();
            String name = property.getName();
            boolean isKnown =
                    property.couldDeserialize()
                            && !withoutGetter.contains(property.getInternalName());
            if (accessor != null
                    && !isOneWay(accessor)
                    && (property.couldDeserialize()
                            || (reader != null && reader.findProperty(name) != null))) {
                Shape field =
                        field(
                                bean,
                                property,
                                accessor,
                                isArray && isKnown ? " at position " + parts.size() : "");
                (isKnown ? parts : more)
                        .put(
                                name,
                                withFormat(
                                        field, isArray || inArray ? "at index " + position : ""));
                more.put(
                        ShapeFacts.NAME + property.getInternalName(),
                        ShapeFacts.of(name).since(field.since()));
            }
            position += accessor == null ? 0 : 1;
        }
        isPositional = inArray;
        JsonIgnoreProperties removed = bean.getClassAnnotations().get(JsonIgnoreProperties.class);
        for (String name : removed == null ? new String[0] : removed.value()) {
            more.remove(name);
            parts.put(
                    name, Shape.of(Shape.UNKNOWN).as(Shape.Role.FIELD).with(Shape.Status.RETIRED));
        }
        AnnotatedMember others = bean.findAnyGetter();
        if (others != null) {
            more.put("[other fields]", visit(others.getType()));
        }
        return withMore(
                Shape.of(isArray ? "an object written as an array" : "an object", parts), more);
    }

    /// Such a field does not come back from storage.
    private static boolean isOneWay(Annotated field) {
        JsonProperty declared = field.getAnnotation(JsonProperty.class);
        return declared != null
                && (declared.access() == JsonProperty.Access.READ_ONLY
                        || declared.access() == JsonProperty.Access.WRITE_ONLY);
    }

    private Shape field(
            BeanDescription owner,
            BeanPropertyDefinition property,
            AnnotatedMember accessor,
            String position) {
        JsonFormat format = accessor.getAnnotation(JsonFormat.class);
        isPositional =
                format != null
                        && (format.shape().isNumeric() || format.shape() == JsonFormat.Shape.ARRAY);
        JsonSerialize writer = accessor.getAnnotation(JsonSerialize.class);
        boolean isCustom = writer != null && writer.using() != JsonSerializer.None.class;
        Shape content = contentOf(owner, property, accessor);
        isPositional = false;
        FormatText annotations = new FormatText();
        annotations.addMember(accessor);
        content =
                withFormat(
                        isCustom ? withMore(Shape.of(OWN_FORMAT), Map.of("[1]", content)) : content,
                        annotations);
        content = withMore(content, subtypesOf(accessor));
        content =
                withMore(
                        content,
                        isForHash
                                ? Map.of()
                                : probe.factsOf(owner.getType(), property.getName(), accessor));
        content = withCode(content, owner, property.getName(), accessor);
        KotlinType declared = KotlinFacts.typeOf(owner.getBeanClass(), property);
        if (declared != null) {
            // a boxed one is in the format of its class
            String unboxed =
                    property.getRawPrimaryType().equals(declared.type())
                            ? ""
                            : KotlinType.specialNumberIn(declared.type())
                                    + ClassFormats.valueClassCodeOf(declared.type());
            content =
                    withFormat(
                            withMore(content, KotlinFacts.of(declared, owner, property)), unboxed);
        }
        int since = Math.max(content.since(), AbsentValues.versionOf(accessor));
        if (since > 1
                || accessor.hasAnnotation(JsonInclude.class)
                || owner.getClassAnnotations().has(JsonInclude.class)) {
            content = ShapeFacts.with(content, ShapeFacts.OMITTED, "");
        }
        return withAliases(
                new Shape(
                        content.kind().equals(Shape.UNKNOWN)
                                ? Shape.UNKNOWN
                                : content.kind() + formatOf(accessor) + position,
                        Shape.Role.FIELD,
                        isDeprecated(accessor) ? Shape.Status.DEPRECATED : Shape.Status.USED,
                        since,
                        List.of(),
                        content.parts()),
                accessor.getAnnotation(JsonAlias.class));
    }

    /// The class of a field that `equals` ignores may have any `equals` itself.
    private Shape contentOf(
            BeanDescription owner, BeanPropertyDefinition property, AnnotatedMember accessor) {
        Set<Comparison> outer = comparisons;
        if ("".equals(comparisonOf(owner, property.getName()))) {
            comparisons =
                    outer.contains(Comparison.COMPARE_TO)
                            ? Set.of(Comparison.COMPARE_TO)
                            : Set.of();
        }
        JsonDeserialize reader = accessor.getAnnotation(JsonDeserialize.class);
        Shape content =
                visit(
                        property.getPrimaryType(),
                        reader == null ? comparisons : comparisonsIn(reader.as()));
        comparisons = outer;
        return content;
    }

    /// [ShapeFacts#COMPARED]; null if the field has no such fact.
    private @Nullable String comparisonOf(BeanDescription owner, String property) {
        CodeFacts own = comparisons.contains(Comparison.EQUALS) ? codeOf(owner.getType()) : null;
        return own == null ? null : own.comparisonOf(property);
    }

    private Shape withCode(
            Shape content, BeanDescription owner, String property, AnnotatedMember accessor) {
        CodeFacts own = codeOf(owner.getType());
        Shape all = own == null ? content : withMore(content, own.of(property, accessor));
        String compared = comparisonOf(owner, property);
        return compared == null ? all : ShapeFacts.with(all, ShapeFacts.COMPARED, compared);
    }

    /// The subtypes that a field declares for itself.
    private Map<String, Shape> subtypesOf(AnnotatedMember field) {
        Map<String, Shape> parts = new TreeMap<>();
        JsonSubTypes listed = field.getAnnotation(JsonSubTypes.class);
        for (JsonSubTypes.Type one : listed == null ? new JsonSubTypes.Type[0] : listed.value()) {
            parts.put(
                    "(" + (one.name().isEmpty() ? one.value().getName() : one.name()) + ")",
                    visit(mapper.constructType(one.value())).as(Shape.Role.ALTERNATIVE));
        }
        return parts;
    }

    /// Kotlin keeps the annotations of a property on a method of their own.
    private static boolean isDeprecated(AnnotatedMember field) {
        String holder = "(get)?" + Pattern.quote(field.getName()) + "\\$annotations";
        return field.hasAnnotation(Deprecated.class)
                || Stream.of(field.getDeclaringClass().getDeclaredMethods())
                        .filter(method ->
                                method.isSynthetic() && method.getName().matches("(?i)" + holder))
                        .flatMap(method -> Stream.of(method.getAnnotations()))
                        .anyMatch(
                                one -> one.annotationType().getName().equals("kotlin.Deprecated"));
    }

    private static String formatOf(Annotated field) {
        JsonFormat format = field.getAnnotation(JsonFormat.class);
        return (field.hasAnnotation(JsonUnwrapped.class) ? ", unwrapped" : "")
                + (format == null
                        ? ""
                        : " written as " + (format.shape() + " " + format.pattern()).strip());
    }

    /// The declared class of a codec's values; null unless it is one of JSON.
    public static @Nullable Class<?> classOf(Codec<?> codec) {
        return codec instanceof JsonCodec<?> json
                ? json.reader().getValueType().getRawClass()
                : null;
    }
}
