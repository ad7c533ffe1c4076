package io.balsa.raft.sqlite.guard;

import java.util.Collection;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Recognizes the usual statements and parameters that cannot write a row id near the largest, unless the schema adds writes. */
final class LowIds {

    private static final Pattern INSERT_OF_PARAMETERS = Pattern.compile(
            "(?i)\\s*(INSERT( OR \\w+)?|REPLACE) INTO [\\w.\"]+\\s*(\\([\\w\\s,\"]*\\)\\s*)?VALUES\\s*\\([?,\\s]*\\)[;\\s]*");

    private LowIds() {}

    /** Whether the only row ids that the first statement can write are its parameters, and those that follow a table's last. */
    static boolean dependOnParameters(String sql) {
        return sql.regionMatches(true, 0, "SELECT ", 0, "SELECT ".length())
                || sql.regionMatches(true, 0, "DELETE ", 0, "DELETE ".length())
                || INSERT_OF_PARAMETERS.matcher(sql).matches();
    }

    /** Whether SQLite can convert no parameter to a row id near the largest. */
    static boolean areAll(Collection<@Nullable Object> parameters) {
        for (Object value : parameters) {
            if ((value instanceof Number number && isHigh(number.doubleValue()))
                    || (value instanceof String text && isHigh(text))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isHigh(double number) {
        return number >= (double) RandomRowIds.HIGH;
    }

    /** Errs towards true. */
    private static boolean isHigh(String text) {
        boolean exponent = false;
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            exponent |= c == 'e' || c == 'E';
            if (c > ' ' && "0123456789+-.eE".indexOf(c) < 0) {
                return text.indexOf('\0') >= 0;
            }
        }
        return exponent || text.length() >= "9223372036854775807".length();
    }
}
