package dev.quorate.typegen;

import com.fasterxml.jackson.annotation.JsonAlias;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonAnySetter;
import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonEnumDefaultValue;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIdentityInfo;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.JsonView;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.ObjectIdGenerators;
import dev.quorate.service.Since;
import java.io.File;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.Month;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.EnumSet;
import java.util.GregorianCalendar;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedSet;
import java.util.TimeZone;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;

/// What the generator does not compose, and where the defaults of Jackson 2 and 3 differ.
@SuppressWarnings("all") // applications have such classes
final class UnusualTypes {
    private UnusualTypes() {}

    record Text(String text, Map<String, String> byText, char letter, char[] letters) {}

    record Reals(double[] wide, float[] narrow, Map<Double, Float> byNumber) {}

    record Numbers(
            byte a,
            short b,
            int c,
            long d,
            Integer e,
            BigDecimal f,
            BigInteger g,
            boolean h,
            double i,
            char j) {}

    record Optionals(
            Optional<String> text,
            OptionalInt a,
            OptionalLong b,
            OptionalDouble c,
            List<Optional<Long>> all) {}

    record Atomics(AtomicInteger a, AtomicLong b, AtomicBoolean c, AtomicReference<String> d) {}

    record OldTimes(Date date, Calendar calendar, TimeZone zone, Map<Date, Integer> byDate) {}

    record SqlTimes(java.sql.Timestamp time, java.sql.Date day) {}

    record FormattedDate(
            @JsonFormat(shape = JsonFormat.Shape.STRING) Date date,
            @JsonFormat(pattern = "yyyy-MM-dd") Date day) {}

    record Times(
            Instant a,
            LocalDate b,
            LocalTime c,
            LocalDateTime d,
            OffsetDateTime e,
            ZonedDateTime f,
            OffsetTime g,
            Duration h,
            ZoneOffset i,
            Year j,
            YearMonth k,
            Month l) {}

    record NumericTimes(
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Instant a,
            @JsonFormat(shape = JsonFormat.Shape.STRING) LocalDateTime b,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Month c,
            @JsonFormat(shape = JsonFormat.Shape.STRING) Month d) {}

    record TimeKeys(
            Map<ZonedDateTime, Integer> a,
            Map<Duration, Integer> b,
            Map<LocalDateTime, Integer> c,
            Map<YearMonth, Integer> d,
            Map<Month, Integer> e,
            Map<OffsetDateTime, Integer> f,
            Map<Year, Integer> g) {}

    record Library(
            Path path,
            File file,
            Pattern pattern,
            Charset charset,
            Locale locale,
            StringBuilder text,
            ByteBuffer buffer,
            Class<?> type,
            InetAddress address,
            Map<Locale, Character> byLocale) {}

    record Tree(JsonNode tree) {}

    record Untyped(Object value, Number number) {}

    record Entries(
            Map.Entry<String, Long> entry,
            Iterable<String> some,
            Collection<Long> all,
            Queue<String> queue,
            String[][] table) {}

    record Orders(
            Set<String> set,
            Map<String, Integer> map,
            SortedSet<String> sorted,
            NavigableMap<Long, String> byNumber,
            ConcurrentMap<String, Integer> shared) {}

    record Sequenced(
            SequencedSet<String> set,
            SequencedMap<String, Integer> map,
            LinkedHashSet<Long> linked,
            PriorityQueue<Long> queue) {}

    record Empty() {}

    record Single(String text) {}

    record Getters(int getX, boolean isOn, String URL, int xPos) {
        public int getY() {
            return 2;
        }

        public boolean isolated() {
            return true;
        }
    }

    @JsonPropertyOrder({"c", "a"})
    record Reordered(int a, int b, int c, @JsonProperty(index = 0) int d) {}

    @JsonPropertyOrder(alphabetic = true)
    record Alphabetic(int z, int b, int m) {}

    record Listing(String text) {
        public List<String> getWords() {
            return new ArrayList<>(List.of(text));
        }
    }

    record Renamed(@JsonProperty("z") int a, int b, @JsonProperty("c") int y) {}

    @JsonFormat(shape = JsonFormat.Shape.ARRAY)
    record Positional(int a, String b) {}

    @JsonInclude(JsonInclude.Include.NON_DEFAULT)
    record Defaults(int a, String b, List<String> c, Optional<String> d, Date e) {}

    @JsonInclude(value = JsonInclude.Include.NON_ABSENT, content = JsonInclude.Include.NON_NULL)
    record Absent(Optional<String> a, Map<String, String> b, List<String> c) {}

    record Added(int a, @Since(2) int b, @Since(2) Optional<String> c, @Since(3) List<String> d) {}

    @JsonIgnoreProperties("old")
    record Retired(@JsonAlias("former") int a) {}

    record Unwrapped(int a, @JsonUnwrapped Single inner) {}

    record Viewed(@JsonView(Empty.class) int a, int b) {}

    record Raw(@JsonRawValue String json) {}

    record Required(
            @JsonProperty(required = true) int a,
            @JsonSetter(nulls = Nulls.AS_EMPTY) List<String> b) {}

    enum Stage {
        NEW,
        @JsonProperty("payed")
        PAID,
        @JsonEnumDefaultValue
        @JsonAlias("LOST")
        OTHER;

        @Override
        public String toString() {
            return "fresh";
        }
    }

    enum Sign {
        PLUS {
            @Override
            public String toString() {
                return "+";
            }
        }
    }

    record Positions(
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) Stage one,
            @JsonFormat(shape = JsonFormat.Shape.NUMBER) List<Stage> all,
            Object untyped,
            List<?> more,
            Map<String, ?> byName) {}

    record Signs(Sign sign, Map<Sign, Integer> counts) {}

    record Stages(Stage stage, Map<Stage, Stage> next, EnumSet<Stage> all) {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.CLASS)
    interface ByClass {}

    record OfClass(int a) implements ByClass {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
    @JsonSubTypes({@JsonSubTypes.Type(Left.class), @JsonSubTypes.Type(Right.class)})
    interface Deduced {}

    record Left(int left) implements Deduced {}

    record Right(int right) implements Deduced {}

    sealed interface Shape {}

    sealed interface Round extends Shape {}

    record Circle(int radius) implements Round {}

    @JsonTypeName("box")
    record Square(int side) implements Shape {}

    enum Point implements Shape {
        ORIGIN
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    sealed interface Tagged {}

    record Plain(int a) implements Tagged {}

    @JsonTypeName("own")
    record Named(int a) implements Tagged {}

    record Subtypes(
            ByClass byClass,
            Deduced deduced,
            List<Shape> shapes,
            Optional<Shape> shape,
            List<Tagged> tagged) {}

    record TypedValues(@JsonTypeInfo(use = JsonTypeInfo.Id.CLASS) List<Object> all) {}

    record Generic<T>(T value, List<T> more) {}

    record Generics(Generic<Long> numbers, Generic<Single> texts) {}

    static class Accessors {
        private int a = 1, b = 2, c = 3, d = 4, e = 5, f = 6;
        private Boolean g = true;

        public int getURLPath() {
            return a;
        }

        public void setURLPath(int next) {
            a = next;
        }

        public int getxPos() {
            return b;
        }

        public void setxPos(int next) {
            b = next;
        }

        public int get_id() {
            return c;
        }

        public void set_id(int next) {
            c = next;
        }

        public int getX() {
            return d;
        }

        public void setX(int next) {
            d = next;
        }

        public int get2fa() {
            return e;
        }

        public void set2fa(int next) {
            e = next;
        }

        public int getaway() {
            return f;
        }

        public void setaway(int next) {
            f = next;
        }

        public Boolean isOK() {
            return g;
        }

        public void setOK(Boolean next) {
            g = next;
        }
    }

    static class Prefixes {
        public int a;

        public boolean isolated() {
            return true;
        }

        public int getter() {
            return 1;
        }

        public void settle(int amount) {
            a += amount;
        }
    }

    static class PublicFields {
        public int z = 1;
        public final String b;
        public transient int skipped;
        public String URL = "u";
        @JsonProperty private int m = 3;

        PublicFields() {
            b = "default";
        }

        PublicFields(String b, int z) {
            this.b = b;
            this.z = z;
        }
    }

    static class Setterless {
        private final List<String> all = new ArrayList<>();
        private final Map<String, Long> counts = new HashMap<>();
        private int hidden;

        public List<String> getItems() {
            return all;
        }

        public Map<String, Long> getCounts() {
            return counts;
        }

        public int getHidden() {
            return hidden;
        }
    }

    public static class TwoConstructors {
        public int a;
        public String b;

        public TwoConstructors() {}

        public TwoConstructors(String b, int a) {
            this.a = a + 1;
            this.b = b;
        }
    }

    public static class Created {
        public int extra = 4;
        public final int a;
        public final String z;

        public Created(String z, int a) {
            this.a = a;
            this.z = z;
        }
    }

    static class HiddenConstructor {
        public final int a;
        public final String z;

        HiddenConstructor(String z, int a) {
            this.a = a;
            this.z = z;
        }
    }

    public static class OneParameter {
        private final String text;

        public OneParameter(String text) {
            this.text = text;
        }

        public String getText() {
            return text;
        }
    }

    static class AnnotatedParameter {
        private final long count;

        @JsonCreator
        AnnotatedParameter(long count) {
            this.count = count;
        }

        public long getCount() {
            return count;
        }
    }

    static class PrivateScalar {
        private final String text;

        private PrivateScalar(String text) {
            this.text = text;
        }

        @JsonValue
        String text() {
            return text;
        }
    }

    static class Extensible {
        public int z = 1;
        private final Map<String, Integer> rest = new TreeMap<>();

        @JsonAnyGetter
        Map<String, Integer> rest() {
            return rest;
        }

        @JsonAnySetter
        void put(String name, Integer value) {
            rest.put(name, value);
        }

        public int a = 2;
    }

    @JsonIdentityInfo(generator = ObjectIdGenerators.IntSequenceGenerator.class)
    static class Ring {
        public Ring next = this;
    }

    static class Base {
        public int z = 1;
    }

    static class Derived extends Base {
        public int a = 2;
    }

    @JsonAutoDetect(fieldVisibility = JsonAutoDetect.Visibility.ANY)
    static class PrivateFields {
        private int b = 1;
        private String a = "x";
    }

    static class NoProperties {}

    static List<Object> values() throws UnknownHostException {
        String text = "a/b\\ \"\t\u0000\u001f\u007f\u2028 é 東 😀 </";
        ZonedDateTime time = ZonedDateTime.parse("2026-10-25T02:30:00.120+01:00[Europe/Oslo]");
        Date date = Date.from(time.toInstant());
        Calendar calendar = GregorianCalendar.from(time.withZoneSameInstant(ZoneOffset.UTC));
        Setterless setterless = new Setterless();
        setterless.all.add("a");
        setterless.counts.put("a", 1L);
        setterless.hidden = 5;
        Extensible extensible = new Extensible();
        extensible.put("m", 3);
        List<Object> all = new ArrayList<>();
        for (ZonedDateTime one :
                List.of(
                        time,
                        time.withZoneSameInstant(ZoneOffset.UTC).withNano(0).withMinute(0),
                        time.withYear(12_345),
                        time.withYear(-5))) {
            all.add(
                    new Times(
                            one.toInstant(),
                            one.toLocalDate(),
                            one.toLocalTime(),
                            one.toLocalDateTime(),
                            one.toOffsetDateTime(),
                            one,
                            one.toOffsetDateTime().toOffsetTime(),
                            Duration.ofMillis(-one.getYear()),
                            one.getOffset(),
                            Year.from(one),
                            YearMonth.from(one),
                            one.getMonth()));
            all.add(
                    new NumericTimes(
                            one.toInstant(),
                            one.toLocalDateTime(),
                            one.getMonth(),
                            one.getMonth()));
            all.add(
                    new TimeKeys(
                            Map.of(one, 1),
                            Map.of(Duration.ofMillis(1_500), 1),
                            Map.of(one.toLocalDateTime(), 1),
                            Map.of(YearMonth.from(one), 1),
                            Map.of(one.getMonth(), 1),
                            Map.of(one.toOffsetDateTime(), 1),
                            Map.of(Year.from(one), 1)));
        }
        Collections.addAll(
                all,
                new Text(text, Map.of(text, text), '\n', text.toCharArray()),
                new Text("half \ud83d of a pair \ude00", Map.of(), '\ud83d', new char[0]),
                new Reals(
                        new double[] {2e23, 1e7, 1e-4, 4.9e-324, -0.0, Double.NEGATIVE_INFINITY},
                        new float[] {1e10f, 0.3f, Float.NaN},
                        Map.of(1.5, 2f)),
                new Numbers(
                        (byte) -1,
                        (short) 2,
                        3,
                        Long.MIN_VALUE,
                        null,
                        new BigDecimal("1.500E+30"),
                        BigInteger.TEN.pow(40),
                        true,
                        1,
                        'a'),
                new Optionals(
                        Optional.of("a"),
                        OptionalInt.of(1),
                        OptionalLong.of(2),
                        OptionalDouble.of(3),
                        List.of(Optional.of(1L), Optional.empty())),
                new Optionals(
                        null,
                        OptionalInt.empty(),
                        OptionalLong.empty(),
                        OptionalDouble.empty(),
                        null),
                new Atomics(
                        new AtomicInteger(1),
                        new AtomicLong(2),
                        new AtomicBoolean(true),
                        new AtomicReference<>("a")),
                new OldTimes(date, calendar, TimeZone.getTimeZone("Europe/Oslo"), Map.of(date, 1)),
                new SqlTimes(
                        new java.sql.Timestamp(date.getTime()), new java.sql.Date(date.getTime())),
                new FormattedDate(date, date),
                new Library(
                        Path.of("/no/such file"),
                        new File("/no/file"),
                        Pattern.compile("a+"),
                        StandardCharsets.UTF_8,
                        Locale.forLanguageTag("zh-Hant-TW"),
                        new StringBuilder("a"),
                        ByteBuffer.wrap(new byte[] {1, -2}),
                        String.class,
                        InetAddress.getByAddress(new byte[] {127, 0, 0, 1}),
                        Map.of(Locale.GERMANY, 'a')),
                new Tree(
                        JsonNodeFactory.instance
                                .objectNode()
                                .put("b", new BigDecimal("1.50"))
                                .put("a", 0.1)
                                .put("c", 1L << 40)
                                .putNull("d")),
                new Untyped(
                        List.of(
                                1,
                                1L << 40,
                                0.5,
                                "a",
                                new BigDecimal("1.50"),
                                Stage.NEW,
                                Month.MAY,
                                Optional.of(1)),
                        1.5f),
                new Entries(
                        Map.entry("a", 1L),
                        List.of("b", "a"),
                        List.of(2L, 1L),
                        new ArrayDeque<>(List.of("b", "a")),
                        new String[][] {{"a", null}}),
                new Orders(
                        new HashSet<>(List.of("b", "a", "q")),
                        new HashMap<>(Map.of("q", 1, "b", 2)),
                        new TreeSet<>(List.of("b", "a")),
                        new TreeMap<>(Map.of(10L, "a", 9L, "b")),
                        new ConcurrentHashMap<>(Map.of("q", 1, "b", 2))),
                new Sequenced(
                        new LinkedHashSet<>(List.of("b", "a")),
                        new TreeMap<>(Map.of("a", 1, "b", 2)).reversed(),
                        new LinkedHashSet<>(List.of(2L, 1L)),
                        new PriorityQueue<>(List.of(2L, 1L))),
                new Empty(),
                new Single("a"),
                new Getters(1, true, "u", 2),
                new Reordered(1, 2, 3, 4),
                new Alphabetic(1, 2, 3),
                new Renamed(1, 2, 3),
                new Positional(1, "a"),
                new Defaults(0, "", List.of(), Optional.empty(), new Date(0)),
                new Absent(
                        Optional.empty(),
                        Collections.singletonMap("a", null),
                        Collections.singletonList(null)),
                new Added(1, 0, Optional.empty(), null),
                new Added(1, 2, Optional.of("a"), List.of()),
                new Signs(Sign.PLUS, Map.of(Sign.PLUS, 1)),
                new Positions(
                        Stage.PAID,
                        List.of(Stage.PAID),
                        Stage.PAID,
                        List.of(Stage.PAID),
                        Map.of("a", Stage.PAID)),
                Stage.PAID,
                new Listing("a"),
                new Retired(1),
                new Unwrapped(1, new Single("a")),
                new Viewed(1, 2),
                new Raw("\"a\""),
                new Stages(
                        Stage.NEW,
                        Map.of(Stage.NEW, Stage.PAID, Stage.PAID, Stage.OTHER),
                        EnumSet.allOf(Stage.class)),
                new Subtypes(
                        new OfClass(1),
                        new Right(1),
                        List.of(new Circle(1), new Square(2), Point.ORIGIN),
                        Optional.of(new Circle(2)),
                        List.of(new Plain(1), new Named(2))),
                new TypedValues(
                        List.of(
                                1L,
                                "a",
                                new Single("a"),
                                time.toInstant(),
                                new HashMap<>(Map.of("a", 1)),
                                new ArrayList<>(List.of(1)),
                                new HashSet<>(List.of(2, 1)))),
                new Generics(
                        new Generic<>(1L, List.of(2L)), new Generic<>(new Single("a"), List.of())),
                new Accessors(),
                new Prefixes(),
                new PublicFields("b", 2),
                setterless,
                new TwoConstructors("b", 1),
                new Created("z", 1),
                new HiddenConstructor("z", 1),
                new OneParameter("a"),
                new AnnotatedParameter(1),
                new PrivateScalar("a"),
                extensible,
                new Ring(),
                new Derived(),
                new PrivateFields(),
                new NoProperties());
        return all;
    }
}
