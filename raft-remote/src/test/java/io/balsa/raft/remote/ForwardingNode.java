package io.balsa.raft.remote;

import io.balsa.raft.Applied;
import io.balsa.raft.BatchConfig;
import io.balsa.raft.ClientAddresses;
import io.balsa.raft.Divergence;
import io.balsa.raft.Levels;
import io.balsa.raft.MemberStatus;
import io.balsa.raft.MembershipAdmin;
import io.balsa.raft.PipelineConfig;
import io.balsa.raft.RaftHealth;
import io.balsa.raft.RaftNode;
import io.balsa.raft.RaftStatus;
import io.balsa.raft.ReadPolicy;
import io.balsa.raft.SessionChannel;
import io.balsa.raft.SnapshotAdmin;
import io.balsa.raft.cluster.Member;
import io.balsa.raft.cluster.NodeId;
import io.balsa.raft.cluster.NodeIdentity;
import io.balsa.raft.event.EventEmitter;
import io.balsa.raft.metrics.RaftMetrics;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** A wrapper as an application would write it by hand. It notes the session requests and the queries that pass it. */
record ForwardingNode(RaftNode node, List<String> calls) implements RaftNode {

    @Override
    public void start() {
        node.start();
    }

    @Override
    public CompletableFuture<Applied> propose(byte[] command) {
        return node.propose(command);
    }

    @Override
    public CompletableFuture<byte[]> query(ReadPolicy policy, byte[] query) {
        calls.add("query");
        return node.query(policy, query);
    }

    @Override
    public CompletableFuture<byte[]> query(ReadPolicy policy, long minIndex, byte[] query) {
        calls.add("query");
        return node.query(policy, minIndex, query);
    }

    @Override
    public <T> CompletableFuture<T> read(ReadPolicy policy, Supplier<T> query) {
        return node.read(policy, query);
    }

    @Override
    public <T> CompletableFuture<T> read(ReadPolicy policy, long minIndex, Supplier<T> query) {
        return node.read(policy, minIndex, query);
    }

    @Override
    public CompletableFuture<Long> readIndex() {
        return node.readIndex();
    }

    @Override
    public CompletableFuture<Void> barrier() {
        return node.barrier();
    }

    @Override
    public CompletableFuture<Long> awaitApplied(long index) {
        return node.awaitApplied(index);
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership() {
        return node.transferLeadership();
    }

    @Override
    public CompletableFuture<NodeId> transferLeadership(long id) {
        return node.transferLeadership(id);
    }

    @Override
    public MembershipAdmin membership() {
        return node.membership();
    }

    @Override
    public ClientAddresses clientAddresses() {
        return node.clientAddresses();
    }

    @Override
    public SessionChannel sessions() {
        calls.add("sessions");
        return node.sessions();
    }

    @Override
    public SnapshotAdmin snapshots() {
        return node.snapshots();
    }

    @Override
    public List<MemberStatus> members() {
        return node.members();
    }

    @Override
    public void preVote(boolean on) {
        node.preVote(on);
    }

    @Override
    public void batching(BatchConfig config) {
        node.batching(config);
    }

    @Override
    public void pipelining(PipelineConfig config) {
        node.pipelining(config);
    }

    @Override
    public CompletableFuture<Member> awaitLeader() {
        return node.awaitLeader();
    }

    @Override
    public List<Divergence> divergences() {
        return node.divergences();
    }

    @Override
    public RaftHealth health() {
        return node.health();
    }

    @Override
    public RaftMetrics metrics() {
        return node.metrics();
    }

    @Override
    public EventEmitter events() {
        return node.events();
    }

    @Override
    public RaftStatus status() {
        return node.status();
    }

    @Override
    public Optional<String> historyId() {
        return node.historyId();
    }

    @Override
    public Optional<Levels> levels() {
        return node.levels();
    }

    @Override
    public NodeIdentity identity() {
        return node.identity();
    }

    @Override
    public CompletableFuture<Void> terminated() {
        return node.terminated();
    }

    @Override
    public void close() {
        node.close();
    }
}
