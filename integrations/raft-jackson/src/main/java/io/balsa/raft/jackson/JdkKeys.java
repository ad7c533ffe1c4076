package io.balsa.raft.jackson;

import io.balsa.raft.internal.shared.call.Call;
import io.balsa.raft.internal.shared.version.LibraryFeature;
import io.balsa.raft.jackson.KeyReaders.OriginalKeys;
import java.time.YearMonth;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.KeyDeserializer;

/**
 * Reads the map keys of JDK classes that Jackson writes whole but reads wrongly or not at all. Commands and queries are read as before,
 * because every release must give them the same meaning.
 */
final class JdkKeys extends KeyDeserializer {

    private static final Pattern UNSIGNED_LONG_YEAR = Pattern.compile("\\d{5,}-\\d\\d");

    private final Class<?> type;
    private final KeyDeserializer standard;

    private JdkKeys(Class<?> type, KeyDeserializer standard) {
        this.type = type;
        this.standard = standard;
    }

    /** Leaves other types, and an application's own reader, as they are. */
    static KeyDeserializer correcting(JavaType type, KeyDeserializer standard) {
        Class<?> raw = type.getRawClass();
        boolean isFaulty = (raw == Float.class || raw == Locale.class || raw == YearMonth.class)
                && standard.getClass().getName().startsWith(KeyDeserializer.class.getPackageName());
        return isFaulty ? new JdkKeys(raw, standard) : standard;
    }

    @Override
    public Object deserializeKey(String key, DeserializationContext context) {
        if (context.getAttribute(OriginalKeys.class) == null) {
            return standard.deserializeKey(key, context);
        }
        if (type == YearMonth.class) {
            return standard.deserializeKey(UNSIGNED_LONG_YEAR.matcher(key).matches() ? "+" + key : key, context);
        }
        Object read = standard.deserializeKey(key, context);
        if (!Mappers.isCanonical(context) && appliesBesideEarlierReleases()) {
            return read;
        }
        if (type == Float.class) {
            return Float.valueOf(key); // Jackson rounds twice, by way of a double
        }
        return key.contains("_#") ? locale(key, read) : read;
    }

    /** A group that has the stable format before its level implies it is new, and has met no earlier release (ADR 96). */
    private static boolean appliesBesideEarlierReleases() {
        Call call = Call.current();
        return call.isEntry()
                && !call.isEntryWith(LibraryFeature.EXACT_KEYS)
                && (!call.format().isStable() || call.isEntryWith(LibraryFeature.STABLE_VALUES));
    }

    /** Jackson takes the script and the extensions, which follow the {@code #} of {@link Locale#toString}, for a variant. */
    private static Object locale(String key, Object otherwise) {
        int mark = key.indexOf("_#");
        String[] base = Arrays.copyOf(key.substring(0, mark).split("_", 3), 3);
        String suffix = key.substring(mark + 2);
        boolean hasScript = suffix.indexOf('-') != 1;
        String script = hasScript ? suffix.split("_", 2)[0] : "";
        String extensions = suffix.substring(script.length());
        // The two locales whose variant is too short for a language tag, ja_JP_JP and th_TH_TH, repeat their country.
        boolean isLegacy = base[2] != null && base[2].length() == 2;
        String tag = Stream.of(
                        base[0].isEmpty() ? "und" : base[0],
                        script,
                        base[1],
                        isLegacy ? "" : base[2],
                        extensions,
                        isLegacy ? "x-lvariant-" + base[2] : "")
                .filter(part -> part != null && !part.isEmpty())
                .collect(Collectors.joining("-"));
        Locale locale = Locale.forLanguageTag(tag.replace("-_", "-").replace('_', '-'));
        return locale.toString().equals(key) ? locale : otherwise;
    }
}
