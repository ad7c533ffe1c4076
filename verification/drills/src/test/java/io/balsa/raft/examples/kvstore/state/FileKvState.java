package io.balsa.raft.examples.kvstore.state;

import io.balsa.raft.Command;
import io.balsa.raft.SnapshotWriter;
import io.balsa.raft.examples.kvstore.state.KvResult.Status;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A store that keeps its values in a file, so that they can be far larger than the heap. The file is append-only, and
 * holds length-prefixed puts and announcements. A snapshot is a prefix of the file, so capturing one copies nothing.
 */
public final class FileKvState implements KvState {

    private static final int PIECE_BYTES = 256 << 10;

    /** The location of a value in the file. */
    private record Place(long position, int length) {}

    private final Path directory;
    private final TreeMap<String, Place> places = new TreeMap<>();
    private final Map<Long, String> clientAddresses = new ConcurrentHashMap<>();
    private FileChannel file;
    private long end;
    private int generation;

    /** Creates an empty store in its own directory. */
    public FileKvState(Path directory) {
        this.directory = directory;
        try {
            Files.createDirectories(directory);
            file = newFile();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Deletes the new file at once. The open channel stays usable, and no file is left behind. */
    private FileChannel newFile() throws IOException {
        generation++;
        Path path = directory.resolve("state-" + ProcessHandle.current().pid() + "-" + generation);
        FileChannel opened = FileChannel.open(
                path, StandardOpenOption.CREATE_NEW, StandardOpenOption.READ, StandardOpenOption.WRITE);
        Files.delete(path);
        return opened;
    }

    @Override
    public Optional<KvEntry> entry(String key) {
        return Optional.ofNullable(places.get(key)).map(place -> KvEntry.lasting(read(place)));
    }

    @Override
    public Iterator<Map.Entry<String, KvEntry>> from(String key) {
        return places.tailMap(key).entrySet().stream()
                .map(place -> Map.entry(place.getKey(), KvEntry.lasting(read(place.getValue()))))
                .iterator();
    }

    @Override
    public KvSummary summary() {
        return new KvSummary(
                places.size(),
                0,
                places.values().stream().mapToLong(Place::length).sum(),
                0);
    }

    @Override
    public long now() {
        return 0;
    }

    @Override
    public long nextDue() {
        return KvEntry.NEVER;
    }

    private Bytes read(Place place) {
        try {
            ByteBuffer into = ByteBuffer.allocate(place.length());
            while (into.hasRemaining() && file.read(into, place.position() + into.position()) >= 0) {
                // A read may return fewer bytes than requested.
            }
            return Bytes.take(into.flip(), place.length());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public Optional<String> clientAddress(long nodeId) {
        return Optional.ofNullable(clientAddresses.get(nodeId));
    }

    @Override
    public byte[] apply(Command command) {
        ByteBuffer data = command.buffer();
        ByteBuffer record = ByteBuffer.allocate(Integer.BYTES + data.remaining());
        record.putInt(data.remaining()).put(data.duplicate()).flip();
        long position = end;
        try {
            while (record.hasRemaining()) {
                end += file.write(record, end);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        index(KvCodec.decodeCommand(data), position + record.limit());
        return KvCodec.encode(KvResult.of(Status.DONE));
    }

    /** A put's value is the last part of its encoding. */
    private void index(KvCommand command, long recordEnd) {
        if (command instanceof KvCommand.Stamped stamped) {
            index(stamped.command(), recordEnd);
        } else if (command instanceof KvCommand.Put put) {
            int length = put.value().length();
            places.put(put.key(), new Place(recordEnd - length, length));
        } else if (command instanceof KvCommand.Announce announce) {
            clientAddresses.put(announce.nodeId(), announce.clientAddress());
        }
    }

    @Override
    public Optional<SnapshotWriter> snapshot() {
        FileChannel captured = file;
        long length = end;
        return Optional.of(out -> write(captured, length, out));
    }

    private static void write(FileChannel from, long length, OutputStream out) throws IOException {
        new DataOutputStream(out).writeLong(length);
        ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES);
        for (long position = 0; position < length; position += piece.limit()) {
            piece.clear().limit((int) Math.min(PIECE_BYTES, length - position));
            int count = from.read(piece, position);
            if (count < 0) {
                throw new EOFException("the state ends at " + position);
            }
            piece.flip();
            out.write(piece.array(), 0, count);
        }
    }

    /** Streams the snapshot into a new file, and builds the index from that file. */
    @Override
    public void restore(InputStream in) throws IOException {
        places.clear();
        clientAddresses.clear();
        DataInputStream data = new DataInputStream(in);
        long length = data.readLong();
        FileChannel fresh = newFile();
        DataOutputStream out =
                new DataOutputStream(new java.io.BufferedOutputStream(Channels.newOutputStream(fresh), PIECE_BYTES));
        long position = 0;
        while (position < length) {
            byte[] record = new byte[data.readInt()];
            data.readFully(record);
            out.writeInt(record.length);
            out.write(record);
            position += Integer.BYTES + record.length;
            index(KvCodec.decodeCommand(ByteBuffer.wrap(record)), position);
        }
        out.flush();
        file = fresh; // a snapshot may still read the old file, which is closed when it is garbage-collected
        end = length;
    }
}
