package io.balsa.raft.internal.runtime.state;

import io.balsa.raft.Divergence;
import io.balsa.raft.cluster.Membership;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.internal.core.message.TermStarts;
import io.balsa.raft.internal.shared.session.SessionTable;
import io.balsa.raft.storage.LogPosition;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;

/** The library's state in a durable state machine, in the parts that a {@link RecordJournal} writes separately. */
public record SavedState(
        Progress progress, Replica replica, SessionTable sessions, TermStarts terms, VerdictState verdicts) {

    public SavedState(Progress progress, Replica replica, SessionTable sessions) {
        this(progress, replica, sessions, TermStarts.NONE, VerdictState.NONE);
    }

    /**
     * The part that every transaction changes.
     *
     * @param last the last applied entry
     * @param commitTerm a term in which that entry was known to be committed
     * @param meanEntryBytes lets the snapshot trigger estimate how much the log had grown before a restart
     * @param time the log time; stored only if it is not 0
     */
    public record Progress(
            LogPosition last, long commitTerm, int meanEntryBytes, Optional<ResultHashes.Saved> hashes, long time) {

        void writeTo(DataOutput out) throws IOException {
            out.writeLong(last.index());
            out.writeLong(last.term());
            out.writeLong(commitTerm);
            out.writeInt(meanEntryBytes);
            out.writeBoolean(hashes.isPresent());
            if (hashes.isPresent()) {
                out.writeLong(hashes.get().lastHash());
                out.writeLong(hashes.get().checkpoint());
                out.writeLong(hashes.get().checkpointHash());
            }
            if (time > 0) {
                out.writeLong(time);
            }
        }

        static Progress readFrom(DataInput in, boolean hasTime) throws IOException {
            LogPosition last = new LogPosition(in.readLong(), in.readLong());
            long commitTerm = in.readLong();
            int meanEntryBytes = in.readInt();
            Optional<ResultHashes.Saved> hashes = in.readBoolean()
                    ? Optional.of(new ResultHashes.Saved(in.readLong(), in.readLong(), in.readLong()))
                    : Optional.empty();
            return new Progress(last, commitTerm, meanEntryBytes, hashes, hasTime ? in.readLong() : 0);
        }
    }

    /**
     * The part that rarely changes.
     *
     * @param membershipIndex 0 while no membership entry is applied; {@code membership} is then ignored
     * @param divergence the reason for this replica's quarantine, if any
     * @param seal this replica's hash at {@link HashEpoch#sealIndex}, if it is known
     */
    public record Replica(
            NodeIdentity owner,
            long membershipIndex,
            Membership membership,
            GroupState group,
            Optional<Divergence> divergence,
            OptionalLong seal) {

        void writeTo(DataOutput out) throws IOException {
            out.writeUTF(owner.cluster());
            out.writeLong(owner.node().value());
            out.writeLong(owner.storeId());
            out.writeLong(membershipIndex);
            writeBytes(membership.encode(), out);
            writeBytes(group.encode(), out);
            out.writeBoolean(divergence.isPresent());
            if (divergence.isPresent()) {
                out.writeLong(divergence.get().firstIndex());
                out.writeLong(divergence.get().lastIndex());
                out.writeLong(divergence.get().checkpoint());
            }
            if (group.hashEpoch().sealIndex() > 0) {
                out.writeBoolean(seal.isPresent());
                if (seal.isPresent()) {
                    out.writeLong(seal.getAsLong());
                }
            }
        }

        private static void writeBytes(byte[] bytes, DataOutput out) throws IOException {
            out.writeInt(bytes.length);
            out.write(bytes);
        }

        static Replica readFrom(DataInputStream in) throws IOException {
            NodeIdentity owner = new NodeIdentity(in.readUTF(), NodeId.of(in.readLong()), in.readLong());
            long membershipIndex = in.readLong();
            Membership membership = Membership.decode(in.readNBytes(in.readInt()));
            GroupState group = GroupState.decode(ByteBuffer.wrap(in.readNBytes(in.readInt())));
            Optional<Divergence> divergence = in.readBoolean()
                    ? Optional.of(new Divergence(owner.node(), in.readLong(), in.readLong(), in.readLong()))
                    : Optional.empty();
            OptionalLong seal = group.hashEpoch().sealIndex() > 0 && in.readBoolean()
                    ? OptionalLong.of(in.readLong())
                    : OptionalLong.empty();
            return new Replica(owner, membershipIndex, membership, group, divergence, seal);
        }
    }

    public LogPosition last() {
        return progress.last;
    }
}
