package io.balsa.raft.rocksdb;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.HashLinkedListMemTableConfig;
import org.rocksdb.HashSkipListMemTableConfig;
import org.rocksdb.LRUCache;
import org.rocksdb.RocksDB;
import org.rocksdb.SkipListMemTableConfig;
import org.rocksdb.SstPartitionerFixedPrefixFactory;
import org.rocksdb.StringAppendOperator;
import org.rocksdb.VectorMemTableConfig;

/**
 * One seed's choice among the options that the adapter accepts. Boolean and enum options are found by reflection, so those of a
 * later driver are included. RocksDB rejects some combinations when it opens.
 */
final class RandomTuning {

    static {
        RocksDB.loadLibrary();
    }

    // Shared by all databases, as in an application that keeps them across restores.
    private static final LRUCache CACHE = new LRUCache(64 << 10);
    private static final BloomFilter FILTER = new BloomFilter(10);
    private static final StringAppendOperator MERGE = new StringAppendOperator();
    private static final SstPartitionerFixedPrefixFactory PARTITIONER = new SstPartitionerFixedPrefixFactory(1);

    private static final List<CompressionType> COMPRESSIONS = List.of(
            CompressionType.NO_COMPRESSION, CompressionType.SNAPPY_COMPRESSION, CompressionType.ZLIB_COMPRESSION);

    /** Some of their values are refused or invalid; the driver declares the last but does not implement it. */
    private static final Set<String> NOT_BY_REFLECTION = Set.of(
            "setCompactionStyle",
            "setCompressionType",
            "setBottommostCompressionType",
            "setBlobCompressionType",
            "setComparator",
            "setInfoLogLevel",
            "setFailIfOptionsFileError");

    private final Random random;
    private final DBOptions database;
    private final ColumnFamilyOptions data;
    private final BlockBasedTableConfig tables = new BlockBasedTableConfig();
    private final List<String> chosen = new ArrayList<>();

    private RandomTuning(long seed, DBOptions database, ColumnFamilyOptions data) {
        this.random = new Random(seed);
        this.database = database;
        this.data = data;
    }

    /** Sets the seed's options and returns their names. */
    static List<String> apply(long seed, DBOptions database, ColumnFamilyOptions data) {
        RandomTuning tuning = new RandomTuning(seed, database, data);
        new TreeMap<>(tuning.choices()).forEach(tuning::maybe);
        Stream.of(database, data, tuning.tables).forEach(tuning::setSwitches);
        data.setTableFormatConfig(tuning.tables);
        return tuning.chosen;
    }

    private Map<String, Consumer<Integer>> choices() {
        return Map.ofEntries(
                choice("fixed prefix", n -> data.useFixedLengthPrefixExtractor(n)),
                choice("capped prefix", n -> data.useCappedPrefixExtractor(n)),
                choice("bloom filter", n -> tables.setFilterPolicy(FILTER)),
                choice("memtable bloom", n -> data.setMemtablePrefixBloomSizeRatio(0.001 * n)),
                choice("memtable", this::setMemtable),
                choice("small memtable", n -> data.setWriteBufferSize(n << 16)),
                choice("small blocks", n -> tables.setBlockSize(n << 6).setMetadataBlockSize(n << 5)),
                choice("restart interval", n -> tables.setBlockRestartInterval(n)),
                choice("format", n -> tables.setFormatVersion(3 + n)),
                choice("small files", n -> data.setTargetFileSizeBase(n << 10).setMaxBytesForLevelBase(n << 12)),
                choice("eager compaction", n -> data.setLevel0FileNumCompactionTrigger(n)),
                choice("universal", n -> data.setCompactionStyle(CompactionStyle.UNIVERSAL)),
                choice("ttl", n -> data.setTtl(n).setPeriodicCompactionSeconds(n)),
                choice("compression", n -> data.setCompressionType(COMPRESSIONS.get(n - 1))),
                choice("blobs", n -> data.setEnableBlobFiles(true).setMinBlobSize(n << 3)),
                choice("block cache", n -> tables.setBlockCache(CACHE)),
                choice("row cache", n -> database.setRowCache(CACHE)),
                choice("few open files", n -> database.setMaxOpenFiles(20)),
                choice("merge operator", n -> data.setMergeOperator(MERGE)),
                choice("partitioner", n -> data.setSstPartitionerFactory(PARTITIONER)),
                choice("reseek", n -> data.setMaxSequentialSkipInIterations(n)),
                choice("range conversion", n -> data.setMinTombstonesForRangeConversion(n)),
                choice("mempurge", n -> data.setExperimentalMempurgeThreshold(n)));
    }

    private static Map.Entry<String, Consumer<Integer>> choice(String name, Consumer<Integer> setter) {
        return Map.entry(name, setter);
    }

    private void maybe(String name, Consumer<Integer> setter) {
        if (random.nextBoolean()) {
            int size = 1 + random.nextInt(3);
            chosen.add(name + "=" + size);
            setter.accept(size);
        }
    }

    private void setMemtable(int unused) {
        var kinds = List.of(
                new SkipListMemTableConfig().setLookahead(2),
                new HashSkipListMemTableConfig().setBucketCount(64),
                new HashLinkedListMemTableConfig().setBucketCount(64),
                new VectorMemTableConfig());
        data.setMemTableConfig(kinds.get(random.nextInt(kinds.size())));
        database.setAllowConcurrentMemtableWrite(false);
        chosen.add(data.memTableFactoryName());
    }

    private void setSwitches(Object options) {
        List<Method> setters = Stream.of(options.getClass().getMethods())
                .filter(method -> method.getName().startsWith("set") && method.getParameterCount() == 1)
                .filter(method -> !method.isBridge() && !NOT_BY_REFLECTION.contains(method.getName()))
                .sorted(Comparator.comparing(Method::getName))
                .toList();
        for (Method setter : setters) {
            Class<?> type = setter.getParameterTypes()[0];
            Object[] values = type == boolean.class ? new Object[] {false, true} : type.getEnumConstants();
            if (values != null && random.nextInt(4) == 0) {
                set(options, setter, values[random.nextInt(values.length)]);
            }
        }
    }

    private void set(Object options, Method setter, Object value) {
        chosen.add(setter.getName() + "=" + value);
        try {
            setter.invoke(options, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(setter.toString(), e);
        }
    }
}
