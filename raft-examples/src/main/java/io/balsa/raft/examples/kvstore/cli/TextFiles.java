package io.balsa.raft.examples.kvstore.cli;

import io.balsa.raft.examples.kvstore.state.Bytes;

/** The check of the text files that the commands take. */
final class TextFiles {

    private TextFiles() {}

    /** Throws {@link IllegalArgumentException} unless the file is UTF-8. Zero bytes are UTF-16 without a byte order mark. */
    static byte[] requireUtf8(String file, byte[] content) {
        if (Bytes.copyOf(content).asText().filter(text -> !text.contains("\0")).isEmpty()) {
            throw new IllegalArgumentException(file + ": the file is not UTF-8 text; save it as UTF-8");
        }
        return content;
    }
}
