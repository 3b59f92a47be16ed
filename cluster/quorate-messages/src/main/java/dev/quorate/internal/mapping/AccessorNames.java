package dev.quorate.internal.mapping;

import org.jspecify.annotations.Nullable;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AccessorNamingStrategy;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.DefaultAccessorNamingStrategy;

/// Names properties as Jackson 2 does: `getURLPath` gives `urlpath`, and any character may follow
/// the prefix.
final class AccessorNames extends AccessorNamingStrategy.Provider {
    private static final long serialVersionUID = 1L;
    private static final AccessorNamingStrategy.Provider USUAL =
            new DefaultAccessorNamingStrategy.Provider().withBaseNameValidator(null);

    @Override
    public AccessorNamingStrategy forPOJO(MapperConfig<?> config, AnnotatedClass type) {
        return new LowerCase(USUAL.forPOJO(config, type));
    }

    @Override
    public AccessorNamingStrategy forBuilder(
            MapperConfig<?> config, AnnotatedClass builder, BeanDescription built) {
        return new LowerCase(USUAL.forBuilder(config, builder, built));
    }

    @Override
    public AccessorNamingStrategy forRecord(MapperConfig<?> config, AnnotatedClass type) {
        return new LowerCase(USUAL.forRecord(config, type));
    }

    private static final class LowerCase extends AccessorNamingStrategy {
        private final AccessorNamingStrategy usual;

        LowerCase(AccessorNamingStrategy usual) {
            this.usual = usual;
        }

        @Override
        public @Nullable String findNameForIsGetter(AnnotatedMethod method, String name) {
            return lowerCase(usual.findNameForIsGetter(method, name));
        }

        @Override
        public @Nullable String findNameForRegularGetter(AnnotatedMethod method, String name) {
            String property = usual.findNameForRegularGetter(method, name);
            return name.equals(property)
                    ? property
                    : lowerCase(property); // a record's component stays
        }

        @Override
        public @Nullable String findNameForMutator(AnnotatedMethod method, String name) {
            return lowerCase(usual.findNameForMutator(method, name));
        }

        @Override
        public String modifyFieldName(AnnotatedField field, String name) {
            return name;
        }

        /// Changes all leading capitals.
        private static @Nullable String lowerCase(@Nullable String property) {
            if (property == null) {
                return null;
            }
            char[] name = property.toCharArray();
            for (int at = 0;
                    at < name.length && Character.toLowerCase(name[at]) != name[at];
                    at++) {
                name[at] = Character.toLowerCase(name[at]);
            }
            return new String(name);
        }
    }
}
