package io.balsa.raft.rocksdb;

import io.balsa.raft.internal.shared.io.Cleanup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.rocksdb.AbstractComparator;
import org.rocksdb.BuiltinComparator;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.MergeOperator;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Chooses the two options that decide what an import reads: the comparator and the merge operator. RocksDB checks the comparator's
 * name against its files, but runs any merge operator. An operator is therefore used only if RocksDB records it exactly as it
 * recorded the source's.
 */
final class SourceSemantics {

    private SourceSemantics() {}

    /**
     * Sets both options of the source's default family.
     *
     * @param scratch a new directory, which is deleted again
     * @return why the family is left without a merge operator, so that reading a merge fails
     */
    static Optional<String> apply(ColumnFamilyOptions family, OptionsFile source, RocksCommands commands, Path scratch)
            throws IOException, RocksDBException {
        boolean configured;
        family.setComparator(BuiltinComparator.BYTEWISE_COMPARATOR);
        try (DBOptions ignored = new DBOptions();
                Forwarder forwarder = new Forwarder(family)) {
            commands.configure(ignored, forwarder);
            configured = forwarder.hasOperator;
        }
        String recorded = source.mergeOperator();
        if (recorded.equals(OptionsFile.NO_OPERATOR)) {
            return configured
                    ? Optional.empty()
                    : Optional.of("it records no merge operator; set the source's in RocksCommands.configure");
        }
        String used = recordedOperatorOf(family, scratch);
        if (used.equals(recorded)
                || (configured && source.mayOmitParameters() && used.startsWith("{id=" + recorded + ";"))) {
            return Optional.empty();
        }
        family.setMergeOperatorName(OptionsFile.NO_OPERATOR);
        return Optional.of(
                "its merge operator is " + recorded
                        + (configured
                                ? ", but RocksCommands.configure sets " + used
                                : ", which cannot be rebuilt from its OPTIONS file")
                        + "; set the same one in RocksCommands.configure, or let its own program force a compaction of every level");
    }

    /** The driver cannot describe an operator, except by creating a database with it. */
    private static String recordedOperatorOf(ColumnFamilyOptions family, Path scratch)
            throws IOException, RocksDBException {
        List<ColumnFamilyHandle> handles = new ArrayList<>();
        List<ColumnFamilyDescriptor> families =
                List.of(new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, family));
        try (DBOptions options = new DBOptions().setCreateIfMissing(true).setAllowConcurrentMemtableWrite(false)) {
            RocksDB.open(options, scratch.toString(), families, handles).close();
            return OptionsFile.of(scratch).mergeOperator();
        } finally {
            Cleanup.delete(scratch);
        }
    }

    /** Passes the two options on at once: the driver has no getters, and the application may close an operator that it has set. */
    private static final class Forwarder extends ColumnFamilyOptions {

        private final ColumnFamilyOptions target;
        private boolean hasOperator;

        Forwarder(ColumnFamilyOptions target) {
            this.target = target;
        }

        @Override
        public ColumnFamilyOptions setComparator(BuiltinComparator comparator) {
            target.setComparator(comparator);
            return this;
        }

        @Override
        public ColumnFamilyOptions setComparator(AbstractComparator comparator) {
            target.setComparator(comparator);
            return this;
        }

        @Override
        public ColumnFamilyOptions setMergeOperator(MergeOperator operator) {
            target.setMergeOperator(operator);
            hasOperator = true;
            return this;
        }

        @Override
        public ColumnFamilyOptions setMergeOperatorName(String name) {
            target.setMergeOperatorName(name);
            hasOperator = true;
            return this;
        }
    }
}
