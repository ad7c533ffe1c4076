package io.balsa.raft.event;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Writes lines to a stream that other code may use too. It writes each line in one call, and never closes the stream.
 *
 * @param stream receives the lines in UTF-8
 */
record StreamLines(OutputStream stream) implements LineLogger.Lines {

    static StreamLines toStandardOutput() {
        return new StreamLines(System.out);
    }

    static StreamLines toStandardError() {
        return new StreamLines(System.err);
    }

    @Override
    public void write(String line) throws IOException {
        stream.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void flush() throws IOException {
        stream.flush();
    }

    @Override
    public void close() throws IOException {
        stream.flush();
    }
}
