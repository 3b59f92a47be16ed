package dev.quorate.internal.listener.request;

import dev.quorate.internal.listener.resp.Decimal;
import dev.quorate.types.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Where the keys are among the arguments of a command.
public sealed interface KeySpec {
    /// No keys.
    Range NONE = new Range(0, 0, 0);

    /// The first argument.
    Range FIRST = new Range(1, 1, 1);

    /// Keys of a request whose number of arguments is valid. Empty if its key count is invalid.
    List<Bytes> of(List<Bytes> request);

    /// A request with other names for its keys, and for the patterns that stand for keys.
    List<Bytes> renamed(List<Bytes> request, UnaryOperator<Bytes> name);

    /// The keys at fixed positions, as `COMMAND` reports them.
    Range fixed();

    /// Keys at fixed positions.
    ///
    /// @param first 0 for none
    /// @param last negative positions count from the end
    /// @param step distance between keys
    record Range(int first, int last, int step) implements KeySpec {
        @Override
        public List<Bytes> of(List<Bytes> request) {
            List<Bytes> keys = new ArrayList<>();
            int end = last < 0 ? request.size() + last : last;
            for (int i = first; i > 0 && i <= end; i += step) {
                keys.add(request.get(i));
            }
            return keys;
        }

        @Override
        public List<Bytes> renamed(List<Bytes> request, UnaryOperator<Bytes> name) {
            List<Bytes> renamed = new ArrayList<>(request);
            int end = last < 0 ? request.size() + last : last;
            for (int i = first; i > 0 && i <= end; i += step) {
                renamed.set(i, name.apply(request.get(i)));
            }
            return renamed;
        }

        @Override
        public Range fixed() {
            return this;
        }
    }

    /// Keys that follow their number.
    ///
    /// @param position of the number
    /// @param fixed keys before it
    record Counted(int position, Range fixed) implements KeySpec {
        @Override
        public List<Bytes> of(List<Bytes> request) {
            long count = Decimal.parse(request.get(position)).orElse(0);
            if (count <= 0 || count >= request.size() - position) {
                return List.of();
            }
            List<Bytes> keys = new ArrayList<>(fixed.of(request));
            keys.addAll(request.subList(position + 1, position + 1 + (int) count));
            return List.copyOf(keys);
        }

        @Override
        public List<Bytes> renamed(List<Bytes> request, UnaryOperator<Bytes> name) {
            int counted = of(request).size() - fixed.of(request).size();
            return new Range(position + 1, position + Math.max(0, counted), 1)
                    .renamed(fixed.renamed(request, name), name);
        }
    }

    /// The first half of the arguments after `STREAMS`.
    record AfterStreams(boolean hasGroup) implements KeySpec {
        @Override
        public List<Bytes> of(List<Bytes> request) {
            try {
                return StreamReading.parse(request, hasGroup).keys();
            } catch (RefusedException _) {
                return List.of();
            }
        }

        @Override
        public List<Bytes> renamed(List<Bytes> request, UnaryOperator<Bytes> name) {
            int streams = of(request).size();
            return new Range(request.size() - 2 * streams, -streams - 1, 1).renamed(request, name);
        }

        @Override
        public Range fixed() {
            return NONE;
        }
    }

    /// The first argument, and the key after the last option `STORE` of `SORT`.
    record SourceAndStore(boolean mayStore) implements KeySpec {
        /// See [CommandSpec#patternOption].
        @Nullable String patternOption(List<Bytes> request) {
            for (int i = 2; i + 1 < request.size(); i++) {
                switch (CommandSpec.lower(request.get(i))) {
                    case "limit" -> i += 2;
                    case "store" -> i++;
                    case "get" -> {
                        return "GET";
                    }
                    case "by" -> {
                        if (request.get(++i).toUtf8().contains("*")) {
                            return "BY";
                        }
                    }
                    default -> {}
                }
            }
            return null;
        }

        @Override
        public List<Bytes> of(List<Bytes> request) {
            List<Bytes> keys = List.of(request.get(1));
            for (int i = 2; mayStore && i + 1 < request.size(); i++) {
                switch (CommandSpec.lower(request.get(i))) {
                    case "limit" -> i += 2;
                    case "by", "get" -> i++;
                    case "store" -> keys = List.of(request.get(1), request.get(++i));
                    default -> {}
                }
            }
            return keys;
        }

        @Override
        public List<Bytes> renamed(List<Bytes> request, UnaryOperator<Bytes> name) {
            List<Bytes> renamed = FIRST.renamed(request, name);
            for (int i = 2; i + 1 < request.size(); i++) {
                String option = CommandSpec.lower(request.get(i));
                switch (option) {
                    case "limit" -> i += 2;
                    case "by", "get", "store" -> {
                        Bytes word = request.get(++i);
                        if (option.equals("store") || word.toUtf8().contains("*")) {
                            renamed.set(i, name.apply(word));
                        }
                    }
                    default -> {}
                }
            }
            return renamed;
        }

        @Override
        public Range fixed() {
            return FIRST;
        }
    }
}
