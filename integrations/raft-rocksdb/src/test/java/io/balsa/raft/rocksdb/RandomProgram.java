package io.balsa.raft.rocksdb;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/** Commands and queries that follow from a seed. Keys are short and share prefixes, so reads meet earlier writes and deletions. */
final class RandomProgram {

    private static final byte[] ALPHABET = {0, 'a', 'b', 'c', (byte) 0x80, (byte) 0xFF};

    private RandomProgram() {}

    /** Writes and reads, and returns everything read. */
    static List<String> command(RocksBatch batch, long seed) throws RocksDBException {
        Random random = new Random(seed);
        List<String> read = new ArrayList<>();
        for (int left = 1 + random.nextInt(6); left > 0; left--) {
            switch (random.nextInt(8)) {
                case 0, 1, 2 -> batch.put(key(random), value(random));
                case 3 -> batch.delete(key(random));
                case 4 -> deleteSome(batch, random);
                default -> read.addAll(query(batch, random.nextLong()));
            }
        }
        return read;
    }

    static List<String> query(RocksView view, long seed) throws RocksDBException {
        Random random = new Random(seed);
        List<String> read = new ArrayList<>();
        int limit = 1 + random.nextInt(12);
        view.scan(key(random), (key, value) -> read.add(describe(key, value)) && read.size() < limit);
        for (int i = 0; i < 4; i++) {
            byte[] key = key(random);
            read.add(view.get(key).map(value -> describe(key, value)).orElse("absent"));
        }
        return read;
    }

    static List<String> contents(RocksView view) throws RocksDBException {
        List<String> entries = new ArrayList<>();
        view.scan(new byte[0], (key, value) -> entries.add(describe(key, value)));
        return entries;
    }

    private static void deleteSome(RocksBatch batch, Random random) throws RocksDBException {
        List<byte[]> keys = new ArrayList<>();
        int limit = 1 + random.nextInt(3);
        batch.scan(key(random), (key, value) -> keys.add(key) && keys.size() < limit);
        for (byte[] key : keys) {
            batch.delete(key);
        }
    }

    private static byte[] key(Random random) {
        byte[] key = new byte[random.nextInt(5)];
        for (int i = 0; i < key.length; i++) {
            key[i] = ALPHABET[random.nextInt(ALPHABET.length)];
        }
        return key;
    }

    private static byte[] value(Random random) {
        byte[] value = new byte[random.nextInt(random.nextInt(10) == 0 ? 20_000 : 40)];
        random.nextBytes(value);
        return value;
    }

    private static String describe(byte[] key, byte[] value) {
        return HexFormat.of().formatHex(key) + "=" + value.length + "#" + Arrays.hashCode(value);
    }

    /** The driver alone, without a batch. */
    record Plain(RocksDB db) implements RocksBatch {

        @Override
        public void put(byte[] key, byte[] value) throws RocksDBException {
            db.put(key, value);
        }

        @Override
        public void delete(byte[] key) throws RocksDBException {
            db.delete(key);
        }

        @Override
        public Optional<byte[]> get(byte[] key) throws RocksDBException {
            return Optional.ofNullable(db.get(key));
        }

        @Override
        public void scan(byte[] first, Visitor visitor) throws RocksDBException {
            try (RocksIterator iterator = db.newIterator()) {
                iterator.seek(first);
                while (iterator.isValid() && visitor.visit(iterator.key(), iterator.value())) {
                    iterator.next();
                }
                iterator.status();
            }
        }
    }
}
