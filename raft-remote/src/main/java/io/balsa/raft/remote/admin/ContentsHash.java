package io.balsa.raft.remote.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.raft.StateContents;
import java.io.IOException;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** Computes the SHA-256 of each part of one view, in bounded memory. One thread hashes; any may ask for the progress. */
final class ContentsHash extends OutputStream {

    static final int MAX_PARTS = 1000;
    static final String OTHER_PARTS = "(other parts)";

    private static final int MAX_NAME_CHARS = 200;
    private static final int BUFFER_BYTES = 64 << 10;

    private final BooleanSupplier cancelled;
    private final SortedMap<String, MessageDigest> parts = new TreeMap<>();
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int buffered;
    private MessageDigest current = sha256();
    private volatile long bytes;

    ContentsHash(BooleanSupplier cancelled) {
        this.cancelled = cancelled;
    }

    /** The digest of each part, in hexadecimal. */
    SortedMap<String, String> digest(StateContents contents) throws IOException {
        contents.writeTo(this::begin);
        drain();
        SortedMap<String, String> digests = new TreeMap<>();
        parts.forEach((name, hash) -> digests.put(name, HexFormat.of().formatHex(hash.digest())));
        return digests;
    }

    long bytes() {
        return bytes;
    }

    private OutputStream begin(String name) {
        drain();
        boolean listed = parts.containsKey(name) || (parts.size() < MAX_PARTS && name.length() <= MAX_NAME_CHARS);
        current = parts.computeIfAbsent(listed ? name : OTHER_PARTS, _ -> sha256());
        if (!listed) {
            current.update((name.length() + ":" + name).getBytes(UTF_8));
        }
        return this;
    }

    @Override
    public void write(int value) throws IOException {
        makeSpace();
        buffer[buffered++] = (byte) value;
    }

    @Override
    public void write(byte[] source, int offset, int length) throws IOException {
        for (int done = 0; done < length; ) {
            makeSpace();
            int count = Math.min(length - done, buffer.length - buffered);
            System.arraycopy(source, offset + done, buffer, buffered, count);
            buffered += count;
            done += count;
        }
    }

    private void makeSpace() throws IOException {
        if (buffered == buffer.length) {
            drain();
            if (cancelled.getAsBoolean()) {
                throw new IOException("the digest was cancelled");
            }
        }
    }

    private void drain() {
        current.update(buffer, 0, buffered);
        long total = bytes + buffered; // single writer
        bytes = total;
        buffered = 0;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
