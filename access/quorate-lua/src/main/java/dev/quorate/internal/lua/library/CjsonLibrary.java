package dev.quorate.internal.lua.library;

import static dev.quorate.internal.lua.vm.LuaValues.NIL;

import dev.quorate.internal.lua.vm.LuaArguments;
import dev.quorate.internal.lua.vm.LuaMeter;
import dev.quorate.internal.lua.vm.LuaTable;
import dev.quorate.internal.lua.vm.LuaUserdata;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The table `cjson`, and the settings that a script has given it.
final class CjsonLibrary {
    private static final List<String> SWITCH = List.of("off", "on");
    private static final List<String> SWITCH_OR_NULL = List.of("off", "on", "null");

    /// Deepest nesting, whatever the settings: both directions recurse.
    static final int DEPTH_MAX = 1_000;

    /// A setting with its first value, and its range or its words.
    enum CjsonSetting {
        SPARSE_CONVERT(0, SWITCH),
        SPARSE_RATIO(2, 0, Integer.MAX_VALUE),
        SPARSE_SAFE(10, 0, Integer.MAX_VALUE),
        ENCODE_DEPTH(DEPTH_MAX, 1, Integer.MAX_VALUE),
        DECODE_DEPTH(DEPTH_MAX, 1, Integer.MAX_VALUE),
        PRECISION(14, 1, 14),
        KEEP_BUFFER(1, SWITCH),
        ENCODE_INVALID(0, SWITCH_OR_NULL),
        DECODE_INVALID(1, SWITCH);

        private final int initial;
        private final int min;
        private final int max;
        private final boolean isSwitch;

        CjsonSetting(int initial, int min, int max) {
            this.initial = initial;
            this.min = min;
            this.max = max;
            this.isSwitch = false;
        }

        CjsonSetting(int initial, List<String> words) {
            this.initial = initial;
            this.min = 0;
            this.max = words.size() - 1;
            this.isSwitch = true;
        }
    }

    private final Map<CjsonSetting, Integer> changed = new EnumMap<>(CjsonSetting.class);

    private CjsonLibrary() {}

    static LuaTable create(LuaMeter meter) {
        return create(meter, in -> in.machine().attachment(CjsonLibrary.class, CjsonLibrary::new));
    }

    private static LuaTable create(LuaMeter meter, Function<LuaArguments, CjsonLibrary> settings) {
        LuaTable library = new LuaTable(meter);
        library.define("encode", in -> CjsonEncoder.encode(single(in), settings.apply(in)));
        library.define("decode", in -> CjsonDecoder.decode(single(in), settings.apply(in)));
        library.define(
                "encode_sparse_array",
                in ->
                        settings.apply(in)
                                .set(
                                        in,
                                        CjsonSetting.SPARSE_CONVERT,
                                        CjsonSetting.SPARSE_RATIO,
                                        CjsonSetting.SPARSE_SAFE));
        library.define(
                "encode_max_depth", in -> settings.apply(in).set(in, CjsonSetting.ENCODE_DEPTH));
        library.define(
                "decode_max_depth", in -> settings.apply(in).set(in, CjsonSetting.DECODE_DEPTH));
        library.define(
                "encode_number_precision",
                in -> settings.apply(in).set(in, CjsonSetting.PRECISION));
        library.define(
                "encode_keep_buffer", in -> settings.apply(in).set(in, CjsonSetting.KEEP_BUFFER));
        library.define(
                "encode_invalid_numbers",
                in -> settings.apply(in).set(in, CjsonSetting.ENCODE_INVALID));
        library.define(
                "decode_invalid_numbers",
                in -> settings.apply(in).set(in, CjsonSetting.DECODE_INVALID));
        library.define(
                "new",
                in -> {
                    CjsonLibrary own = new CjsonLibrary();
                    return create(in.meter(), _ -> own);
                });
        library.put("null", LuaUserdata.NULL);
        library.put("_NAME", "cjson");
        library.put("_VERSION", "2.1.0");
        return library;
    }

    private static LuaArguments single(LuaArguments in) {
        in.check(in.count() == 1, 1, "expected 1 argument");
        return in;
    }

    int value(CjsonSetting setting) {
        return changed.getOrDefault(setting, setting.initial);
    }

    /// Changes the settings for which there is an argument, and returns all.
    private Object set(LuaArguments in, CjsonSetting... settings) {
        in.check(in.count() <= settings.length, settings.length + 1, "found too many arguments");
        Object[] values = new Object[settings.length];
        for (int i = 0; i < settings.length; i++) {
            CjsonSetting setting = settings[i];
            if (in.get(i + 1) != NIL) {
                changed.put(setting, parse(in, i + 1, setting));
            }
            int value = value(setting);
            values[i] =
                    !setting.isSwitch
                            ? (Object) (double) value
                            : value < 2 ? (Object) (value == 1) : "null";
        }
        return values;
    }

    private static int parse(LuaArguments in, int number, CjsonSetting setting) {
        if (setting.isSwitch) {
            return in.get(number) instanceof Boolean isOn
                    ? (isOn ? 1 : 0)
                    : in.option(number, "", SWITCH_OR_NULL.subList(0, setting.max + 1));
        }
        int value = in.integer(number);
        in.check(
                value >= setting.min && value <= setting.max,
                1,
                "expected integer between " + setting.min + " and " + setting.max);
        if (value > DEPTH_MAX && setting.initial == DEPTH_MAX) {
            in.meter().doubt("a depth of JSON above " + DEPTH_MAX);
        }
        return value;
    }
}
