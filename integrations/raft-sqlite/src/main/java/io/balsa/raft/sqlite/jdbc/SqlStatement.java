package io.balsa.raft.sqlite.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * One SQL statement as tokens, without comments and without a leading {@code EXPLAIN}. Tokens are in upper case. A quoted
 * identifier starts with {@code "} and a string with {@code '}, and neither has a closing quote. Invalid SQL is left to SQLite.
 */
public record SqlStatement(String text, List<String> tokens) {

    private static final int MAX_QUOTED_CHARS = 64;
    private static final Set<String> BEFORE_CONFLICT_ACTION =
            Set.of("INSERT OR", "UPDATE OR", "ON CONFLICT", "RAISE (");

    public static List<SqlStatement> split(String sql) {
        return split(sql, false);
    }

    private static List<SqlStatement> split(String sql, boolean parameterSuffixes) {
        List<SqlStatement> statements = new ArrayList<>();
        List<String> tokens = new ArrayList<>();
        int start = 0;
        int end;
        for (int at = skipSpace(sql, 0); at < sql.length(); at = skipSpace(sql, end)) {
            end = parameterSuffixes && "$@:#".indexOf(sql.charAt(at)) >= 0
                    ? endOfParameter(sql, at)
                    : endOfToken(sql, at);
            if (sql.charAt(at) == ';' && !isInsideTrigger(tokens)) {
                add(statements, sql.substring(start, end), tokens);
                tokens.clear();
                start = end;
            } else if (!tokens.isEmpty() || !isExplain(sql.substring(at, end))) {
                tokens.add(normalize(sql, at, end));
            }
        }
        add(statements, sql.substring(start), tokens);
        return statements;
    }

    /** Where the first statement begins. */
    public static int start(String sql) {
        int at = skipSpace(sql, 0);
        while (sql.startsWith(";", at)) {
            at = skipSpace(sql, at + 1);
        }
        return at;
    }

    public static boolean startsWithExplain(String sql) {
        return sql.regionMatches(true, start(sql), "EXPLAIN", 0, "EXPLAIN".length());
    }

    /** Whether the first statement is an {@code EXPLAIN} without {@code QUERY PLAN}. */
    public static boolean listsProgram(String sql) {
        return startsWithExplain(sql)
                && !sql.regionMatches(true, skipSpace(sql, endOfToken(sql, start(sql))), "QUERY", 0, "QUERY".length());
    }

    /** Whether a text certainly has at most one statement. */
    public static boolean isSingle(String sql) {
        int semicolon = sql.indexOf(';');
        return semicolon < 0 || sql.substring(semicolon + 1).isBlank();
    }

    /** The texts of a script's statements. Unlike {@link #split}, it ends each where SQLite does even after an odd parameter. */
    static List<String> pieces(String script) {
        return isSingle(script)
                ? List.of(script)
                : split(script, true).stream().map(SqlStatement::text).toList();
    }

    /** Replaces {@code ROLLBACK} in conflict clauses and in {@code RAISE}. */
    public static String abortInsteadOfRollback(String sql) {
        StringBuilder result = new StringBuilder();
        int copied = 0;
        String beforePrevious = "";
        String previous = "";
        int end;
        for (int at = skipSpace(sql, 0); at < sql.length(); at = skipSpace(sql, end)) {
            end = endOfToken(sql, at);
            String token = normalize(sql, at, end);
            if (token.equals("ROLLBACK") && BEFORE_CONFLICT_ACTION.contains(beforePrevious + " " + previous)) {
                result.append(sql, copied, at).append("ABORT");
                copied = end;
            }
            beforePrevious = previous;
            previous = token;
        }
        return result.append(sql, copied, sql.length()).toString();
    }

    /** The token at a position, or an empty string beyond either end. */
    public String token(int position) {
        return position >= 0 && position < tokens.size() ? tokens.get(position) : "";
    }

    /** The token without its quote. */
    public String name(int position) {
        String token = token(position);
        return token.startsWith("\"") || token.startsWith("'") ? token.substring(1) : token;
    }

    public boolean has(int position, String... sequence) {
        for (int i = 0; i < sequence.length; i++) {
            if (!token(position + i).equals(sequence[i])) {
                return false;
            }
        }
        return true;
    }

    /** For each token, the position after it. An opening parenthesis reaches to its closing one, or to the end. */
    public int[] ends() {
        int[] ends = new int[tokens.size()];
        for (int at = ends.length - 1; at >= 0; at--) {
            int last = at;
            if (token(at).equals("(")) {
                last++;
                while (last < ends.length && !token(last).equals(")")) {
                    last = ends[last];
                }
            }
            ends[at] = Math.min(last + 1, ends.length);
        }
        return ends;
    }

    /** The pragma's name in lower case, or an empty string for another statement. */
    public String pragma() {
        return has(0, "PRAGMA") ? name(pragmaPosition()).toLowerCase(Locale.ROOT) : "";
    }

    public boolean hasPragmaValue() {
        return tokens.size() > pragmaPosition() + 2;
    }

    public String pragmaValue() {
        return name(pragmaPosition() + 2);
    }

    private int pragmaPosition() {
        return has(2, ".") ? 3 : 1;
    }

    private static void add(List<SqlStatement> statements, String text, List<String> tokens) {
        if (!tokens.isEmpty()) {
            statements.add(new SqlStatement(text, List.copyOf(tokens)));
        }
    }

    private static boolean isExplain(String word) {
        return word.equalsIgnoreCase("EXPLAIN") || word.equalsIgnoreCase("QUERY") || word.equalsIgnoreCase("PLAN");
    }

    // As in sqlite3_complete, only a semicolon followed by END closes a trigger.
    private static boolean isInsideTrigger(List<String> tokens) {
        SqlStatement begun = new SqlStatement("", tokens);
        boolean trigger = begun.has(0, "CREATE", "TRIGGER")
                || begun.has(0, "CREATE", "TEMP", "TRIGGER")
                || begun.has(0, "CREATE", "TEMPORARY", "TRIGGER");
        return trigger && !begun.has(tokens.size() - 2, ";", "END");
    }

    private static int skipSpace(String sql, int from) {
        int at = from;
        while (at < sql.length()) {
            if (sql.charAt(at) <= ' ' || sql.charAt(at) == '\uFEFF') {
                at++;
            } else if (sql.startsWith("--", at)) {
                at = after(sql, "\n", at + 2);
            } else if (sql.startsWith("/*", at)) {
                at = after(sql, "*/", at + 2);
            } else {
                break;
            }
        }
        return at;
    }

    private static int endOfToken(String sql, int start) {
        char first = sql.charAt(start);
        int end = start + 1;
        if (first == '[') {
            return after(sql, "]", end);
        } else if (isQuote(first)) {
            String quote = String.valueOf(first);
            end = after(sql, quote, end);
            while (sql.startsWith(quote, end)) {
                end = after(sql, quote, end + 1);
            }
        } else if (isWordPart(first) || first == ':' || first == '@') {
            while (end < sql.length() && isWordPart(sql.charAt(end))) {
                end++;
            }
        }
        return end;
    }

    // As in Tcl, a parameter's name may end with any text in parentheses, such as $a(;').
    private static int endOfParameter(String sql, int start) {
        int end = start + 1;
        while (end < sql.length() && (isWordPart(sql.charAt(end)) || sql.startsWith("::", end))) {
            end += sql.charAt(end) == ':' ? 2 : 1;
        }
        return sql.startsWith("(", end) ? after(sql, ")", end) : end;
    }

    private static String normalize(String sql, int start, int end) {
        char first = sql.charAt(start);
        if (first != '[' && !isQuote(first)) {
            return sql.substring(start, end).toUpperCase(Locale.ROOT);
        }
        int length = Math.clamp(end - start - 2L, 0, MAX_QUOTED_CHARS);
        return (first == '\'' ? "'" : "\"")
                + sql.substring(start + 1, start + 1 + length).toUpperCase(Locale.ROOT);
    }

    private static int after(String sql, String closer, int from) {
        int found = sql.indexOf(closer, from);
        return found < 0 ? sql.length() : found + closer.length();
    }

    private static boolean isQuote(char c) {
        return c == '\'' || c == '"' || c == '`';
    }

    private static boolean isWordPart(char c) {
        return c > 127 || c == '_' || c == '$' || Character.isLetterOrDigit(c);
    }
}
