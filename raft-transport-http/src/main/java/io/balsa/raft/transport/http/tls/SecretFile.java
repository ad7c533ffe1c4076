package io.balsa.raft.transport.http.tls;

import static io.balsa.raft.transport.http.support.TransportLog.LOG;

import io.balsa.raft.transport.http.credential.CredentialFile;
import io.balsa.raft.transport.http.credential.Placeholder;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Parses a file of shared secrets: one per line, or one per block between {@code BEGIN} and {@code END} lines. Text
 * that unrelated files have in common must never count as a secret. That rules out comments, the {@code BEGIN} and
 * {@code END} lines, and the individual lines of a key, because a key's first line is often a constant header.
 */
final class SecretFile {

    private static final int MIN_LENGTH = 32;

    /** Colour codes, spaces and control characters that can precede a comment unnoticed. */
    private static final String INVISIBLE = "(?:\\e\\[[\\d;]*m|[\\h\\p{C}])*+";

    /**
     * Matches a comment or a separator line. A random secret can begin with two slashes or a semicolon, so such a line
     * is a comment only if it contains a space.
     */
    private static final Pattern COMMENT =
            Pattern.compile(INVISIBLE + "(#.*|(//|/\\*|;|--|<!--).*\\s.*|[-=*/;_~]+)", Pattern.DOTALL);

    /** Words, or a separator line. Any other comment may be a random secret that begins with {@code #}. */
    private static final Pattern NEVER_RANDOM = Pattern.compile(".*\\s.*|[-=*/;_~#]+", Pattern.DOTALL);

    private static final Pattern BEGIN = Pattern.compile("-{4,5} ?BEGIN .*");
    private static final Pattern END = Pattern.compile("-{4,5} ?END .*");
    private static final Pattern PUBLIC_BLOCK = Pattern.compile("CERTIFICATE|PUBLIC|PARAMETERS");

    /** What openssl writes before a block that it takes from a PKCS #12 file. */
    private static final Pattern BLOCK_ATTRIBUTE =
            Pattern.compile("(Bag Attributes|Key Attributes|friendlyName:|localKeyID:|subject=|issuer=).*");

    /**
     * Matches a secret that openssl or base64 wrapped: a full line, then a line that is too short to be a secret
     * itself.
     */
    private static final Pattern WRAPPED =
            Pattern.compile("(?!\\p{XDigit}+\n)([\\w+/]{64}|[\\w+/]{76})\n([\\w+/=]{4}){1,7}");

    private SecretFile() {}

    /**
     * Returns the secrets to accept; this node authenticates with the first.
     *
     * @throws IOException if the file is unreadable or malformed; the message never quotes it
     */
    static List<String> read(Path file) throws IOException {
        byte[] bytes = CredentialFile.read(file);
        List<String> lines;
        try {
            lines = CredentialFile.text(file, bytes).lines().map(String::strip).toList();
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
        List<String> secrets = parse(file, lines);
        List<String> nonEmpty = lines.stream().filter(line -> !line.isEmpty()).toList();
        if (nonEmpty.size() == 1
                && secrets.isEmpty()
                && !NEVER_RANDOM.matcher(nonEmpty.getFirst()).matches()) {
            secrets.add(requireValid(file + ": ", nonEmpty.getFirst()));
            LOG.warn(
                    "The only line of {} looks like a comment but is used as the shared secret; if it is one, anyone can"
                            + " guess it. Replace it with the output of 'openssl rand -hex 32'",
                    file);
        }
        if (secrets.isEmpty()) {
            throw new IOException(file + ": no secret found; create one with 'openssl rand -hex 32'");
        }
        return withByteOrderMarks(secrets);
    }

    private static List<String> parse(Path file, List<String> lines) throws IOException {
        List<String> secrets = new ArrayList<>();
        for (int next = 0; next < lines.size(); ) {
            String line = lines.get(next++);
            String where = file + ", line " + next + ": ";
            if (BEGIN.matcher(line).matches()) {
                int end = IntStream.range(next, lines.size())
                        .filter(i -> END.matcher(lines.get(i)).matches())
                        .findFirst()
                        .orElseThrow(() -> new IOException(where + "this block has no END line"));
                if (!PUBLIC_BLOCK.matcher(line).find()) {
                    List<String> body = lines.subList(next, end).stream()
                            .filter(part -> !part.startsWith("#") && !part.contains(": "))
                            .toList();
                    secrets.add(requireValid(where, String.join("", body)));
                }
                next = end + 1;
            } else if (END.matcher(line).matches()) {
                throw new IOException(where + "this block has no BEGIN line");
            } else if (!line.isEmpty()
                    && !COMMENT.matcher(line).matches()
                    && !BLOCK_ATTRIBUTE.matcher(line).matches()) {
                boolean wrapped = next < lines.size()
                        && WRAPPED.matcher(line + "\n" + lines.get(next)).matches();
                secrets.add(requireValid(where, wrapped ? line + lines.get(next++) : line));
            }
        }
        return secrets;
    }

    private static String requireValid(String where, String secret) throws IOException {
        // An editor that saves random bytes as UTF-8 turns most of them into this one character.
        if (secret.contains("\uFFFD")) {
            throw new IOException(where + "the secret is not UTF-8 text; create it with 'openssl rand -hex 32'");
        }
        if (Placeholder.is(secret)) {
            throw new IOException(where + "the secret is an unresolved variable; write the secret in its place");
        }
        // A crash can leave a new file filled with zeros.
        if (secret.replace("\0", "").length() < MIN_LENGTH) {
            throw new IOException(where + "a secret needs at least " + MIN_LENGTH + " random characters");
        }
        return secret;
    }

    /** Also accepts each secret behind a byte order mark, because release 9 authenticates with that variant if its file has the mark. */
    private static List<String> withByteOrderMarks(List<String> secrets) {
        return Stream.concat(secrets.stream(), secrets.stream().map(CredentialFile.BYTE_ORDER_MARK::concat))
                .toList();
    }
}
