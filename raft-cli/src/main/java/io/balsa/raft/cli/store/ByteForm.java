package io.balsa.raft.cli.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.cli.common.Printer;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;

/**
 * How a row's key or value is printed. The name of the JSON field says which form it has, and the bytes can always be recovered.
 * Bytes that do not fit the chosen form are printed in Base64.
 */
enum ByteForm {
    /** The first that fits of JSON, text without binary control characters, and int64. */
    AUTO,
    TEXT,
    /** A string of digits, because many JSON tools round large numbers. */
    INT64,
    BASE64;

    private static final Pattern NUMBER_OR_LITERAL =
            Pattern.compile("-?\\d++(?:\\.\\d++)?(?:[eE][-+]?\\d++)?|true|false|null");

    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    /** The parser needs about 60 bytes of heap for each level. */
    private static final int MAX_DEPTH = 100_000;

    /** Only the depth is limited, because the codecs of stored values have no limits on lengths either. */
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNameLength(Integer.MAX_VALUE)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNumberLength(Integer.MAX_VALUE)
                    .maxNestingDepth(MAX_DEPTH)
                    .build())
            .disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
            .build();

    /** As it is typed on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Adds the bytes to the row, in a field whose name starts with this one. */
    void put(RowLine row, String name, byte[] bytes) throws TableReader.RowRefused {
        Optional<String> text = this == AUTO || this == TEXT ? decode(bytes) : Optional.empty();
        if (this == AUTO && text.isPresent() && isJson(name, text.get())) {
            // JSON has these only between tokens.
            String line = text.get()
                    .replace('\t', ' ')
                    .replace('\n', ' ')
                    .replace('\r', ' ')
                    .trim();
            row.putJson(name, line);
            if (!line.equals(text.get()) || !Printer.isPrintable(line)) {
                row.putString(name + "Text", text.get());
            }
        } else if (text.isPresent() && (this == TEXT || !isBinary(text.get()))) {
            row.putString(name + "Text", text.get());
        } else if ((this == AUTO || this == INT64) && bytes.length == Long.BYTES) {
            row.putString(name + "Int64", Long.toString(ByteBuffer.wrap(bytes).getLong()));
        } else {
            row.putString(name + "Base64", Base64.getEncoder().encodeToString(bytes));
        }
    }

    /** Empty unless the bytes are strict UTF-8. Most JSON tools would replace an unpaired surrogate. */
    private static Optional<String> decode(byte[] bytes) {
        String lenient = new String(bytes, UTF_8);
        if (lenient.indexOf(REPLACEMENT_CHARACTER) < 0) {
            return Optional.of(lenient);
        }
        try {
            return Optional.of(UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString());
        } catch (CharacterCodingException _) {
            return Optional.empty();
        }
    }

    private static boolean isBinary(String text) {
        for (int at = 0; at < text.length(); at++) {
            char c = text.charAt(at);
            if (Character.isISOControl(c) && c != '\t' && c != '\n' && c != '\r') {
                return true;
            }
        }
        return false;
    }

    /** True for all JSON, and for little else. For other text, the parser's exception would be most of a row's cost. */
    private static boolean mayBeJson(String trimmed) {
        return (!trimmed.isEmpty() && "{[\"".indexOf(trimmed.charAt(0)) >= 0)
                || NUMBER_OR_LITERAL.matcher(trimmed).matches();
    }

    private static boolean isJson(String name, String text) throws TableReader.RowRefused {
        if (!mayBeJson(text.trim())) {
            return false;
        }
        // Jackson refuses the escape of an unpaired surrogate in a name, although it writes one, and JSON allows it.
        String parsed = text.indexOf('\\') < 0 ? text : text.replace("\\uD", "\\u0");
        try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), parsed)) {
            if (in.nextToken() == null) {
                return false;
            }
            in.skipChildren();
            return in.nextToken() == null;
        } catch (StreamConstraintsException _) {
            throw new TableReader.RowRefused(
                    "its " + name + " is nested more than " + MAX_DEPTH + " levels deep; use --" + name + "s text");
        } catch (JacksonException _) {
            return false;
        }
    }
}
