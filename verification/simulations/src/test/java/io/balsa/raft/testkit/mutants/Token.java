package io.balsa.raft.testkit.mutants;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A word, literal or punctuation character of Java source. Comments and whitespace are not tokens. If one of the
 * project's class names is fully qualified, the token's text omits the package.
 *
 * @param start offset of the first character
 * @param end offset after the last character
 */
record Token(String text, int start, int end) {

    private static final Pattern LEXEME = Pattern.compile(
            "//[^\\n]*|/\\*.*?(?:\\*/|\\z)|(?:io\\.balsa\\.(?:[a-z]\\w*\\.)*)?"
                    + "(\"\"\".*?\"\"\"|\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|'(?:[^'\\\\\\n]|\\\\.)++'|\\w+|\\S)",
            Pattern.DOTALL);

    /** The tokens of a file, or of a fragment, which may begin or end inside a block comment. */
    static List<Token> allIn(String source) {
        Matcher lexeme = LEXEME.matcher(source);
        if (source.stripLeading().startsWith("*")) {
            int close = source.indexOf("*/");
            lexeme.region(close < 0 ? source.length() : close + 2, source.length());
        }
        List<Token> tokens = new ArrayList<>();
        while (lexeme.find()) {
            if (lexeme.group(1) != null) {
                tokens.add(new Token(lexeme.group(1), lexeme.start(), lexeme.end()));
            }
        }
        return tokens;
    }

    /** Source text for these tokens; adjacent ones stay adjacent, so that {@code >=} remains one operator. */
    static String join(List<Token> tokens) {
        StringBuilder source = new StringBuilder();
        int end = -1;
        for (Token token : tokens) {
            source.append(token.start == end ? "" : " ").append(token.text);
            end = token.end;
        }
        return source.append(' ').toString();
    }
}
